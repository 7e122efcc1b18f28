package dev.balsa.bench.etcd;

import dev.balsa.bench.etcd.Comparison.Server;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.faults.MemberCommand;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that name the executables of the two servers. */
final class Programs {
  private static final List<String> FLAGS =
      List.of("--quota-backend-bytes=-1", "--log-level=error");

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "Path to the etcd executable (default: ${DEFAULT-VALUE}).")
  private String etcd = "etcd";

  @Option(
      names = "--balsa",
      paramLabel = "PROGRAM",
      description = "Path to the balsa executable (default: ${DEFAULT-VALUE}).")
  private String balsa = Benchmark.CHECKOUT.resolve("balsa").toString();

  /** Returns the command of a member. BALSA_JAVA_OPTS overrides the given JVM options. */
  MemberCommand command(Server server, String... javaOptions) {
    return command(server, List.of(), javaOptions);
  }

  /** Returns the command of a member with additional flags. */
  MemberCommand command(Server server, List<String> flags, String... javaOptions) {
    List<String> program = server == Server.ETCD ? List.of(etcd) : List.of(balsa, "etcd");
    return command(program, flags, javaOptions);
  }

  /** Returns the command of a member that the given words start. */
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

  /** Returns the etcdctl that is beside etcd, or on the same search path. */
  String etcdctl() {
    return etcd.substring(0, etcd.lastIndexOf('/') + 1) + "etcdctl";
  }
}
