package dev.balsa.cli;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.node.Build;
import dev.balsa.server.config.Version;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the version, for {@code balsa version} and {@code balsa --version}. */
@Command(
    name = "version",
    mixinStandardHelpOptions = true,
    description = "Prints the version of Balsa.",
    footer = {"", "Examples:", "  balsa version", "  balsa version --json"})
final class VersionCommand implements Runnable, IVersionProvider {
  @Spec private CommandSpec spec;

  @Option(
      names = "--json",
      description =
          "Print JSON, including the highest cluster level and the etcd API and Java versions.")
  private boolean json;

  @Override
  public String[] getVersion() {
    return new String[] {"balsa " + Build.current().version()};
  }

  @Override
  public void run() {
    spec.commandLine()
        .getOut()
        .println(
            json
                ? new JsonWriter()
                    .text("version", Build.current().version())
                    .number("highestLevel", Build.current().highestLevel())
                    .text("etcdVersion", Version.ETCD)
                    .text("javaVersion", Runtime.version().toString())
                    .end()
                : getVersion()[0]);
  }
}
