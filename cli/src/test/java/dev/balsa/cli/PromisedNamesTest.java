package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.balsa.etcd.admin.AdminProto;
import dev.balsa.etcd.session.SessionProto;
import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Fails unless the list has exactly the names that scripts and clients may depend on. With {@code
 * -Dbalsa.update}, adds the new names to it, but removes none. {@code bin/check-api} compares the
 * list with the released one.
 */
final class PromisedNamesTest {
  private static final Path PROMISED =
      Sources.root().resolve("testing/integration/golden/promised-names.txt");

  private final Set<String> names = new TreeSet<>();

  @Test
  void listHasEveryNameAndEachStillExists() throws IOException {
    addCommand("balsa", Main.commandLine("").getCommandSpec());
    // ReferenceTest checks that these pages match the code.
    addRows("flags.md", "`(--[\\w-]+).*", "server flag $1");
    addRows("metrics.md", "`(\\w+)` \\| (\\w+) .*", "metric $1 $2");
    addRows("exit-codes.md", "\\[(\\d+)]\\(\\.\\./faq\\.md#([\\w-]+)\\).*", "exit code $1 $2");
    addProtocol(AdminProto.getDescriptor());
    addProtocol(SessionProto.getDescriptor());

    Set<String> promised = new TreeSet<>(Files.readAllLines(PROMISED));
    if (Boolean.getBoolean("balsa.update")) {
      promised.addAll(names);
      Files.writeString(PROMISED, String.join("\n", promised) + "\n");
    }
    assertThat(names.stream().filter(name -> !promised.contains(name)))
        .as("new names; add them with -Dbalsa.update")
        .isEmpty();
    promised.removeAll(names);
    assertThat(promised).as("removed names; see docs/reference/compatibility.md").isEmpty();
  }

  private void addCommand(String name, CommandSpec command) {
    if (command.usageMessage().hidden()) {
      return;
    }
    names.add("command " + name);
    command.options().stream()
        .filter(option -> !option.hidden())
        .flatMap(option -> List.of(option.names()).stream())
        .forEach(option -> names.add("command " + name + " " + option));
    command
        .subcommands()
        .forEach((word, sub) -> addCommand(name + " " + word, sub.getCommandSpec()));
  }

  private void addRows(String page, String row, String name) throws IOException {
    Pattern pattern = Pattern.compile("\\| " + row);
    Files.readAllLines(Sources.root().resolve("docs/reference").resolve(page)).stream()
        .filter(pattern.asMatchPredicate())
        .forEach(line -> names.add(pattern.matcher(line).replaceFirst(name)));
  }

  private void addProtocol(FileDescriptor file) {
    file.getServices().stream()
        .flatMap(service -> service.getMethods().stream())
        .forEach(method -> names.add("rpc " + method.getFullName()));
    file.getMessageTypes().forEach(this::addMessage);
    file.getEnumTypes().forEach(this::addEnum);
  }

  private void addMessage(Descriptor message) {
    for (FieldDescriptor field : message.getFields()) {
      String type = (field.isRepeated() ? "repeated " : "") + field.getType();
      names.add("field %s %d %s".formatted(field.getFullName(), field.getNumber(), type));
    }
    message.getNestedTypes().forEach(this::addMessage);
    message.getEnumTypes().forEach(this::addEnum);
  }

  private void addEnum(EnumDescriptor type) {
    type.getValues()
        .forEach(each -> names.add("constant " + each.getFullName() + " " + each.getNumber()));
  }
}
