package dev.balsa.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CommandNamesTest {
  sealed interface Command {}

  record Open(String name) implements Command {}

  enum Simple implements Command {
    PAUSE,
    RESUME
  }

  sealed interface Ending extends Command {}

  record Close() implements Ending {}

  @Test
  void sealedClassesAndEnumConstantsAreCommands() {
    assertThat(CommandNames.all(Command.class)).containsExactly("Open", "PAUSE", "RESUME", "Close");
    assertThat(CommandNames.all(TimeUnit.class)).startsWith("NANOSECONDS", "MICROSECONDS");
  }

  @Test
  void anyOtherTypeIsOneCommand() {
    assertThat(CommandNames.all(Open.class)).containsExactly("Open");
    assertThat(CommandNames.all(Map.class)).containsExactly("Map");
  }
}
