package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.faults.MemberCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that name the executables of the servers. */
final class Programs {
  static final String ETCD = "etcd";

  /** One of the compared servers. */
  record Server(String name, MemberCommand command) {
    boolean isEtcd() {
      return name.equals(ETCD);
    }
  }

  private static final List<String> FLAGS =
      List.of("--quota-backend-bytes=-1", "--log-level=error");

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "Path to the etcd executable (default: ${DEFAULT-VALUE}).")
  private String etcd = "etcd";

  @Option(
      names = "--balsa",
      paramLabel = "'PROGRAM [OPTION...]'",
      description =
          "Path to the balsa executable (default: the release archive, built from this checkout),"
              + " optionally followed by JVM options and server flags. Repeat it to compare several.")
  private List<String> balsas =
      List.of(Benchmark.CHECKOUT.resolve("target/bench-release/balsa").toString());

  /** Returns the servers with their default flags. The first is the baseline. */
  List<Server> servers(boolean withEtcd) {
    List<Server> servers = new ArrayList<>();
    if (withEtcd) {
      servers.add(
          new Server(ETCD, MemberCommand.etcd(List.of(etcd), FLAGS.toArray(String[]::new))));
    }
    for (int i = 0; i < balsas.size(); i++) {
      String name = balsas.size() == 1 ? "Balsa" : "Balsa " + (i + 1);
      servers.add(new Server(name, balsa(balsas.get(i))));
    }
    return servers;
  }

  /** Returns the etcdctl executable that is beside etcd's. */
  String etcdctl() {
    return Path.of(etcd).resolveSibling("etcdctl").toString();
  }

  /**
   * Returns the command of a member for a {@code --balsa} option. BALSA_JAVA_OPTS overrides its JVM
   * options.
   */
  private static MemberCommand balsa(String option) {
    List<String> words = List.of(option.split(" +(?=-)", -1));
    List<String> flags = new ArrayList<>(FLAGS);
    List<String> javaOptions = new ArrayList<>();
    for (String word : words.subList(1, words.size())) {
      (word.startsWith("--") ? flags : javaOptions).add(word);
    }
    return MemberCommand.etcd(
        List.of(words.getFirst(), "etcd"),
        flags,
        (process, _) ->
            process
                .environment()
                .merge(
                    "BALSA_JAVA_OPTS",
                    String.join(" ", javaOptions),
                    (given, defaults) -> defaults + " " + given));
  }
}
