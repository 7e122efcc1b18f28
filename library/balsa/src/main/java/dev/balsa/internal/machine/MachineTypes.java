package dev.balsa.internal.machine;

import dev.balsa.Machine;
import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the types and codecs of an application's state machine by reflection. */
public final class MachineTypes {
  private MachineTypes() {}

  /**
   * Creates the descriptor of a state machine.
   *
   * @throws IllegalArgumentException if the class does not declare its type arguments, one of them
   *     has no codec, or its name or state version is invalid
   */
  @SuppressWarnings("ReferenceEquality") // Two new machines may be equal, but not identical.
  public static <C, R, S> MachineType<C, R, S> of(Supplier<? extends Machine<C, R, S>> factory) {
    Machine<C, R, S> first = Objects.requireNonNull(factory.get(), "the factory returned null");
    Type[] types = arguments(first.getClass());
    if (first == factory.get()) {
      throw new IllegalArgumentException(
          "the factory of the state machine %s must return a new instance on each call"
              .formatted(first.name()));
    }
    return new MachineType<>(
        first.name(),
        first.stateVersion(),
        first.getClass(),
        factory,
        codec(types[0]),
        new ResultCodec<>(first.name(), types[1]),
        codec(types[2]),
        CommandSchemas.of(types[0]));
  }

  /** Returns the codec for the commands or the state of a state machine. */
  @SuppressWarnings("unchecked") // T is the given type.
  static <T> Codec<T> codec(Type type) {
    return (Codec<T>) (type == byte[].class ? Codec.bytes() : Codec.json(TypeToken.of(type)));
  }

  /**
   * Returns a copy of the list with another state machine added.
   *
   * @throws IllegalArgumentException if its name or class is already in the list
   */
  public static List<MachineType<?, ?, ?>> with(
      List<MachineType<?, ?, ?>> types, MachineType<?, ?, ?> another) {
    for (MachineType<?, ?, ?> each : types) {
      if (each.name().equals(another.name()) || each.type() == another.type()) {
        throw new IllegalArgumentException("duplicate state machine " + another.name());
      }
    }
    List<MachineType<?, ?, ?>> all = new ArrayList<>(types);
    all.add(another);
    return List.copyOf(all);
  }

  /**
   * Returns the descriptor for a state machine class.
   *
   * @throws IllegalArgumentException if the class is not registered
   */
  @SuppressWarnings("unchecked") // The class determines the type arguments.
  public static <C, R, S> MachineType<C, R, S> find(
      List<MachineType<?, ?, ?>> types, Class<? extends Machine<C, R, S>> wanted) {
    for (MachineType<?, ?, ?> each : types) {
      if (each.type() == wanted) {
        return (MachineType<C, R, S>) each;
      }
    }
    String name = wanted.getSimpleName();
    throw new IllegalArgumentException(
        "this member was started without the state machine "
            + name
            + ": register it first with builder.machine("
            + name
            + "::new)");
  }

  /** Returns the type arguments with which a class or an interface inherits {@link Machine}. */
  private static Type[] arguments(Class<?> type) {
    List<Type> parents = new ArrayList<>(List.of(type.getGenericInterfaces()));
    parents.add(type.getGenericSuperclass());
    for (Type parent : parents) {
      Type raw = parent instanceof ParameterizedType generic ? generic.getRawType() : parent;
      if (raw instanceof Class<?> base && Machine.class.isAssignableFrom(base)) {
        return parent instanceof ParameterizedType generic
            ? resolve(arguments(base), generic)
            : arguments(base);
      }
    }
    return type.getTypeParameters();
  }

  private static Type[] resolve(Type[] types, ParameterizedType parent) {
    return Stream.of(types).map(each -> resolve(each, parent)).toArray(Type[]::new);
  }

  /** Replaces the type variables of a supertype with its type arguments. */
  private static Type resolve(Type type, ParameterizedType parent) {
    int index = List.of(((Class<?>) parent.getRawType()).getTypeParameters()).indexOf(type);
    return switch (type) {
      case ParameterizedType generic ->
          new Parameterized(
              generic.getRawType(),
              generic.getOwnerType(),
              resolve(generic.getActualTypeArguments(), parent));
      case GenericArrayType array -> {
        Type element = resolve(array.getGenericComponentType(), parent);
        yield element instanceof Class<?> raw ? raw.arrayType() : (GenericArrayType) () -> element;
      }
      // The JSON codec treats a wildcard as its upper bound.
      case WildcardType wildcard when wildcard.getUpperBounds()[0] != Object.class ->
          resolve(wildcard.getUpperBounds()[0], parent);
      default -> index < 0 ? type : parent.getActualTypeArguments()[index];
    };
  }

  /** The JDK has no public implementation. Instances are never compared. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Parameterized(
      Type getRawType, @Nullable Type getOwnerType, Type[] getActualTypeArguments)
      implements ParameterizedType {}
}
