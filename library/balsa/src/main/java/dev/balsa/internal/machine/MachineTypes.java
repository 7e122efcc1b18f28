package dev.balsa.internal.machine;

import dev.balsa.Machine;
import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
import dev.balsa.core.Bytes;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Derives the types and codecs of an application's state machine by reflection. */
public final class MachineTypes {
  private MachineTypes() {}

  /**
   * Creates the descriptor of a state machine.
   *
   * @param commands the command codec, or null for the default
   * @throws IllegalArgumentException if the class does not declare its type arguments, or one of
   *     them has no codec
   */
  public static <C, R, S> MachineType<C, R, S> of(
      Supplier<? extends Machine<C, R, S>> maker, @Nullable Codec<C> commands) {
    Machine<C, R, S> first = maker.get();
    Type[] types = arguments(first.getClass());
    return new MachineType<>(
        first.name(),
        first.getClass(),
        maker,
        commands == null ? codec(types[0]) : commands,
        new ResultCodec<>(first.name(), types[1]),
        codec(types[2]),
        CommandNames.all(types[0]));
  }

  @SuppressWarnings("unchecked") // T is Bytes if the type is.
  private static <T> Codec<T> codec(Type type) {
    return (Codec<T>)
        (type == Bytes.class
            ? Codec.of(Bytes::toArray, Bytes::wrap)
            : Codec.json(TypeToken.of(type)));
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
            + ": register it first with cluster.machine("
            + name
            + "::new)");
  }

  /** Returns the type arguments with which a class implements {@link Machine}. */
  private static Type[] arguments(Class<?> type) {
    List<Type> interfaces = new ArrayList<>();
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      interfaces.addAll(List.of(each.getGenericInterfaces()));
    }
    for (Type each : interfaces) {
      if (each instanceof ParameterizedType generic && generic.getRawType() == Machine.class) {
        return generic.getActualTypeArguments();
      }
    }
    throw new IllegalArgumentException(
        type.getName()
            + " must declare concrete type arguments, as in: implements Machine<Command, "
            + "Result, State>");
  }
}
