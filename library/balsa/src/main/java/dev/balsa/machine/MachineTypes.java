package dev.balsa.machine;

import dev.balsa.Codec;
import dev.balsa.Machine;
import dev.balsa.MachineType;
import dev.balsa.codec.JsonCodec;
import dev.balsa.core.Bytes;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds out what a program's state machine is made of. */
public final class MachineTypes {
  private MachineTypes() {}

  /**
   * The type of a state machine.
   *
   * @param commands for its commands, or null for the usual codec
   * @throws IllegalArgumentException if its class does not name its types, or there is no codec for
   *     one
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
    return type == Bytes.class ? (Codec<T>) Codec.bytes() : JsonCodec.of(type);
  }

  /**
   * Some state machines and another one.
   *
   * @throws IllegalArgumentException if one of them has its name or its class
   */
  public static List<MachineType<?, ?, ?>> with(
      List<MachineType<?, ?, ?>> types, MachineType<?, ?, ?> another) {
    for (MachineType<?, ?, ?> each : types) {
      if (each.name().equals(another.name()) || each.type() == another.type()) {
        throw new IllegalArgumentException("there are two state machines " + another.name());
      }
    }
    List<MachineType<?, ?, ?>> all = new ArrayList<>(types);
    all.add(another);
    return List.copyOf(all);
  }

  /**
   * The type of a state machine of a class.
   *
   * @throws IllegalArgumentException if there is none
   */
  @SuppressWarnings("unchecked") // The class says of which types it is a machine.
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
            + ": name it before, with cluster.machine("
            + name
            + "::new)");
  }

  /** The types that a class gives {@link Machine}. */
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
            + " must say which types it has: implements Machine<Command, Answer, Saved>, with"
            + " classes of its own");
  }
}
