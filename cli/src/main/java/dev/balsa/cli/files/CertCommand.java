package dev.balsa.cli.files;

import dev.balsa.Member;
import dev.balsa.cli.output.Failure;
import dev.balsa.core.Check;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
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
      "  balsa cert --members 1=127.0.0.1:2380 --out certificates",
      "  balsa cert --members 1=10.0.0.1:2380,2=10.0.0.2:2380,3=10.0.0.3:2380 \\",
      "      --out certificates",
      "  balsa get --cacert certificates/ca.crt --cert certificates/client.crt \\",
      "      --key certificates/client.key --endpoints 10.0.0.1:2379 greeting",
      "",
      "Existing files are never overwritten. Exit codes: 1 a file already exists."
    })
public final class CertCommand implements Callable<Integer> {
  private static final int DAYS_MAX = 3650;

  /** Backdates the certificates to allow for clock skew. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

  @Spec private CommandSpec spec;

  @Option(
      names = "--members",
      required = true,
      split = ",",
      paramLabel = "ID=HOST:PORT",
      description = "All members, in the format of 'balsa node'; the ports are ignored.")
  private Map<Long, String> members = new LinkedHashMap<>();

  @Option(
      names = "--out",
      required = true,
      paramLabel = "DIR",
      description = "Output directory; created if it does not exist.")
  private Path directory;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Cluster name (default: ${DEFAULT-VALUE}).",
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
    Map<String, Set<String>> hosts = new LinkedHashMap<>();
    members.forEach((id, address) ->
        hosts.put(
            "member-" + id, // Clients may also connect from the member's own host.
            new LinkedHashSet<>(List.of(Member.of(id, address).host(), "localhost", "127.0.0.1"))));
    Files.createDirectories(directory);
    requireAbsent("ca.crt");
    for (String name : hosts.keySet()) {
      requireAbsent(name + ".crt");
      requireAbsent(name + ".key");
    }
    requireAbsent("client.crt");
    requireAbsent("client.key");
    Instant now = Instant.now();
    SelfSignedCa ca =
        SelfSignedCa.create(
            cluster + " trial authority", now.minus(CLOCK_SKEW), now.plus(Duration.ofDays(days)));
    ca.write(directory.resolve("ca.crt"));
    for (long id : members.keySet()) {
      String name = "member-" + id;
      ca.issue(
              cluster + " " + name,
              CertificateNames.member(cluster, id),
              List.copyOf(hosts.getOrDefault(name, Set.of())))
          .write(directory, name);
    }
    ca.issue(cluster + " client", "", List.of()).write(directory, "client");
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "Wrote certificates for "
            + members.size()
            + " members and a client to "
            + directory
            + ", valid for "
            + days
            + " days. Member identities:");
    members.keySet().forEach(id -> out.println("  " + CertificateNames.member(cluster, id)));
    return ExitCode.DONE.number();
  }

  private void requireAbsent(String name) {
    if (Files.exists(directory.resolve(name))) {
      throw new Failure(
          ExitCode.FAILED,
          directory.resolve(name)
              + " already exists and will not be overwritten. Specify another directory.");
    }
  }
}
