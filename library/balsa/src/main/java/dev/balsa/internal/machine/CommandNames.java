package dev.balsa.internal.machine;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;

/**
 * Derives the command names of a state machine from the classes of a sealed interface or the
 * constants of an enum. Any other type counts as a single command.
 */
public final class CommandNames {
  private CommandNames() {}

  /** Returns the names of all commands of a type. */
  static List<String> all(Type type) {
    if (type instanceof ParameterizedType generic) {
      return all(generic.getRawType());
    }
    if (!(type instanceof Class<?> plain)) {
      return List.of(type.getTypeName());
    }
    List<String> names = new ArrayList<>();
    if (plain.isEnum()) {
      for (Object constant : plain.getEnumConstants()) {
        names.add(((Enum<?>) constant).name());
      }
    } else if (plain.isSealed()) {
      for (Class<?> each : plain.getPermittedSubclasses()) {
        names.addAll(all(each));
      }
    } else {
      names.add(plain.getSimpleName());
    }
    return names;
  }

  /** Returns the name of a command, which is one of {@link MachineType#known}. */
  public static String of(MachineType<?, ?, ?> type, Object command) {
    String name =
        command instanceof Enum<?> constant ? constant.name() : command.getClass().getSimpleName();
    return type.known().contains(name) ? name : type.known().getFirst();
  }
}
