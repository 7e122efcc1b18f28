package dev.balsa.cli.offline;

import dev.balsa.Member;
import dev.balsa.cli.output.Failure;
import dev.balsa.cli.server.InitialCluster;
import dev.balsa.core.Check;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.server.ExitCode;
import dev.balsa.server.cluster.MemberUrl;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Generates TLS certificates for testing. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "cert",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Generates TLS certificates for testing.",
      "Writes ca.crt, and a certificate and key for each member and for clients. The "
          + "CA key is discarded, so no further certificates can be issued or revoked. In "
          + "production, use your own CA; see docs/server/security.md."
    },
    footer = {
      "",
      "Examples:",
      "  balsa cert --initial-cluster a=https://127.0.0.1:2380 --out certificates",
      "  balsa cert --members 1=10.0.0.1:2380,2=10.0.0.2:2380,3=10.0.0.3:2380 \\",
      "      --out certificates   # for embedded members",
      "  balsa get --cacert certificates/ca.crt --cert certificates/client.crt \\",
      "      --key certificates/client.key --endpoints 10.0.0.1:2379 greeting",
      "",
      "Existing files are never overwritten. Exit codes: 1 a file already exists."
    })
public final class CertCommand implements Callable<Integer> {
  private static final int DAYS_MAX = 3650;

  /** Backdates the certificates to allow for clock skew. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

  /** Distinguishes servers from clients, whose certificate has the same CA. */
  private static final String SERVER_COMMON_NAME = "member";

  @Spec private CommandSpec spec;

  @ArgGroup(multiplicity = "1")
  private Members members;

  /** Mutually exclusive ways to list the members. */
  private static final class Members {
    @Option(
        names = "--initial-cluster",
        paramLabel = "NAME=URL,...",
        description = "For 'balsa etcd': all members with their peer URLs.")
    private @Nullable String servers;

    @Option(
        names = "--members",
        split = ",",
        paramLabel = "ID=HOST:PORT",
        description = "For embedded members: all members with their peer addresses.")
    private Map<Long, String> embedded = new LinkedHashMap<>();
  }

  /** The names in a certificate, and the name of its files without the extension. */
  private record Subject(String file, String commonName, String uri, List<String> hosts) {}

  @Option(
      names = "--out",
      required = true,
      paramLabel = "DIR",
      description = "Output directory; created if it does not exist.")
  private Path directory;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "For embedded members: the cluster name (default: ${DEFAULT-VALUE}).",
      defaultValue = MemberConfig.NAME_DEFAULT)
  private String cluster;

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      description = "Validity period (default: ${DEFAULT-VALUE}).",
      defaultValue = "30")
  private int days;

  @Override
  public Integer call() throws IOException {
    Check.range("--days", days, 1, DAYS_MAX);
    List<Subject> subjects = subjects();
    Files.createDirectories(directory);
    requireAbsent("ca.crt");
    for (Subject subject : subjects) {
      requireAbsent(subject.file + ".crt");
      requireAbsent(subject.file + ".key");
    }
    Instant now = Instant.now();
    SelfSignedCa ca =
        SelfSignedCa.create(
            cluster + " trial authority", now.minus(CLOCK_SKEW), now.plus(Duration.ofDays(days)));
    ca.write(directory.resolve("ca.crt"));
    PrintWriter out = spec.commandLine().getOut();
    out.println("Writing certificates to " + directory + ", valid for " + days + " days:");
    for (Subject subject : subjects) {
      ca.issue(subject.commonName, subject.uri, subject.hosts).write(directory, subject.file);
      out.println(("  " + subject.file + ".crt  " + subject.uri).stripTrailing());
    }
    if (members.servers != null) {
      out.println(
          "Start the members with --peer-cert-allowed-cn="
              + SERVER_COMMON_NAME
              + ", so that the client cannot act as one.");
    }
    return ExitCode.DONE.number();
  }

  private List<Subject> subjects() {
    List<Subject> subjects = new ArrayList<>();
    if (members.servers != null) {
      InitialCluster.parse(members.servers)
          .urls()
          .forEach((name, urls) -> {
            List<String> hosts = withLoopback(urls.stream().map(MemberUrl::host));
            subjects.add(new Subject("member-" + name, SERVER_COMMON_NAME, "", hosts));
          });
    }
    members.embedded.forEach((id, address) -> {
      String file = "member-" + id;
      List<String> hosts = withLoopback(Stream.of(Member.of(id, address).host()));
      subjects.add(
          new Subject(file, cluster + " " + file, CertificateNames.member(cluster, id), hosts));
    });
    subjects.add(new Subject("client", cluster + " client", "", List.of()));
    return subjects;
  }

  /** Clients may also connect from the member's own host. */
  private static List<String> withLoopback(Stream<String> hosts) {
    return Stream.concat(hosts, Stream.of("localhost", "127.0.0.1")).distinct().toList();
  }

  private void requireAbsent(String name) throws IOException {
    if (StrictFiles.exists(directory.resolve(name))) {
      throw new Failure(
          ExitCode.FAILED,
          directory.resolve(name)
              + " already exists and will not be overwritten. Specify another directory.");
    }
  }
}
