package dev.balsa.cli;

import dev.balsa.cli.output.Faq;
import dev.balsa.server.ExitCode;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the FAQ sections that error messages refer to. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "faq",
    mixinStandardHelpOptions = true,
    description = "Explains an error message. Works offline.",
    footer = {"", "Examples:", "  balsa faq", "  balsa faq a-port-is-in-use"})
final class FaqCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "QUESTION",
      description = "The topic named in an error message. If omitted, lists all topics.")
  private @Nullable String question;

  @Override
  public Integer call() {
    Map<String, String> sections = Faq.sections();
    PrintWriter out = spec.commandLine().getOut();
    if (question == null) {
      sections.keySet().forEach(out::println);
      return ExitCode.DONE.number();
    }
    String section = sections.get(question);
    if (section == null) {
      throw new ParameterException(
          spec.commandLine(),
          "Unknown topic '" + question + "'; run 'balsa faq' to list all topics");
    }
    out.println(section);
    return ExitCode.DONE.number();
  }
}
