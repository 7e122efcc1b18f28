package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.faults.MemberCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
              + " optionally followed by JVM options and server flags. 'bin/bench etcd' compares"
              + " several if this option is repeated.")
  private List<String> balsas =
      List.of(Benchmark.CHECKOUT.resolve("target/bench-release/balsa").toString());

  /** Returns the servers with their default flags. The first is the baseline. */
  List<Server> servers(boolean withEtcd) {
    List<Server> servers = new ArrayList<>();
    if (withEtcd) {
      servers.add(new Server(ETCD, etcd(List.of())));
    }
    for (int i = 0; i < balsas.size(); i++) {
      String name = balsas.size() == 1 ? "Balsa" : "Balsa " + (i + 1);
      servers.add(new Server(name, balsa(i, List.of())));
    }
    return servers;
  }

  /** Returns the etcdctl executable that is beside etcd's. */
  String etcdctl() {
    return Path.of(etcd).resolveSibling("etcdctl").toString();
  }

  /** Returns the command of an etcd member with additional flags. */
  MemberCommand etcd(List<String> flags) {
    return command(List.of(etcd), flags);
  }

  /** Returns the command of a member for the {@code --balsa} option with the given index. */
  MemberCommand balsa(int index, List<String> flags, String... javaOptions) {
    List<String> words = List.of(balsas.get(index).split(" +(?=-)", -1));
    List<String> allFlags = new ArrayList<>(flags);
    List<String> allOptions = new ArrayList<>(List.of(javaOptions));
    for (String word : words.subList(1, words.size())) {
      (word.startsWith("--") ? allFlags : allOptions).add(word);
    }
    return command(List.of(words.getFirst(), "etcd"), allFlags, allOptions.toArray(String[]::new));
  }

  /**
   * Returns the command of a member that the given words start. BALSA_JAVA_OPTS overrides the given
   * JVM options.
   */
  static MemberCommand command(List<String> program, List<String> flags, String... javaOptions) {
    return MemberCommand.etcd(
        program,
        Stream.concat(FLAGS.stream(), flags.stream()).toList(),
        (process, _) ->
            process
                .environment()
                .merge(
                    "BALSA_JAVA_OPTS",
                    String.join(" ", javaOptions),
                    (given, defaults) -> defaults + " " + given));
  }
}
