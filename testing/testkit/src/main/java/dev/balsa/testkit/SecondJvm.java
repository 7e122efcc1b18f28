package dev.balsa.testkit;

import dev.balsa.Machine;
import dev.balsa.MachineType;
import dev.balsa.core.Bytes;
import dev.balsa.machine.MachineTypes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Applies the same commands to a state machine here and in another JVM, with another time zone,
 * another locale and another order of {@code Map.of}. What differs depends on one of these.
 */
final class SecondJvm {
  private static final int SECONDS_MAX = 60;

  private SecondJvm() {}

  /**
   * Compares both.
   *
   * @param machine has a constructor without arguments
   * @throws AssertionError naming the first command with another answer, or the saved states
   */
  static <C, R, S> void compare(Class<?> machine, MachineType<C, R, S> type, List<C> commands) {
    List<String> lines =
        commands.stream().map(command -> type.commands().encode(command).utf8()).toList();
    List<String> here = apply(type, lines);
    List<String> there = applyThere(machine, lines);
    for (int i = 0; i < here.size(); i++) {
      if (!here.get(i).equals(there.get(i))) {
        throw new AssertionError(
            "%s is %s here and %s in a JVM with another locale, time zone and order of Map.of"
                .formatted(
                    i < lines.size() ? "the answer to " + commands.get(i) : "save()",
                    here.get(i),
                    there.get(i)));
      }
    }
  }

  /** The answers to some commands, then the saved state. */
  private static <C, R, S> List<String> apply(MachineType<C, R, S> type, List<String> commands) {
    Machine<C, R, S> machine = type.maker().get();
    List<String> answers = new ArrayList<>();
    for (String command : commands) {
      R answer = machine.apply(type.commands().decode(Bytes.utf8(command)));
      answers.add(type.answers().encode(answer).utf8());
    }
    answers.add(type.saved().encode(machine.save()).utf8());
    return answers;
  }

  private static List<String> applyThere(Class<?> machine, List<String> commands) {
    try {
      Path folder = Files.createTempDirectory("balsa-commands");
      Path given = Files.write(folder.resolve("commands"), commands);
      Path answers = folder.resolve("answers");
      Path printed = folder.resolve("printed");
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Duser.timezone=Pacific/Kiritimati",
                  "-Duser.language=" + (isTurkish() ? "en" : "tr"),
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty(
                      "surefire.test.class.path", System.getProperty("java.class.path")),
                  SecondJvm.class.getName(),
                  machine.getName(),
                  given.toString(),
                  answers.toString())
              .redirectErrorStream(true)
              .redirectOutput(printed.toFile())
              .start();
      if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
      if (!Files.exists(answers)) {
        throw new AssertionError("the second JVM failed: " + Files.readString(printed));
      }
      List<String> all = Files.readAllLines(answers);
      for (Path file : List.of(given, answers, printed, folder)) {
        Files.delete(file);
      }
      return all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while a second JVM ran");
    }
  }

  private static boolean isTurkish() {
    return Locale.getDefault().getLanguage().equals("tr");
  }

  /**
   * In the second JVM.
   *
   * @param arguments the class of the state machine, the file with a command on each line, and the
   *     file for the answers
   */
  public static void main(String[] arguments) throws ReflectiveOperationException, IOException {
    Constructor<?> constructor = Class.forName(arguments[0]).getDeclaredConstructor();
    constructor.setAccessible(true);
    MachineType<?, ?, ?> type = MachineTypes.of(() -> made(constructor), null);
    Files.write(Path.of(arguments[2]), apply(type, Files.readAllLines(Path.of(arguments[1]))));
  }

  @SuppressWarnings("unchecked") // The class of a state machine makes state machines.
  private static Machine<Object, Object, Object> made(Constructor<?> constructor) {
    try {
      return (Machine<Object, Object, Object>) constructor.newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("no state machine can be made", e);
    }
  }
}
