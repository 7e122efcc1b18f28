package dev.balsa.cli.member;

import dev.balsa.Cluster;
import dev.balsa.Member;
import dev.balsa.MemberSettings;
import dev.balsa.cli.client.TlsArguments;
import dev.balsa.lab.SnapshotArguments;
import dev.balsa.net.Security;
import dev.balsa.server.config.ServerSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options of a member of a cluster. */
@SuppressWarnings("NullAway.Init")
public final class MemberArguments {
  @Option(names = "--id", required = true, paramLabel = "ID", description = "Which member this is.")
  long id;

  @Option(
      names = "--members",
      required = true,
      split = ",",
      paramLabel = "ID=HOST:PORT",
      description =
          "All members with their addresses for each other, the same on each. Only the first start"
              + " decides which of them vote; later, 'balsa member' changes that.")
  private Map<Long, String> members = new LinkedHashMap<>();

  @Option(
      names = "--client",
      required = true,
      paramLabel = "HOST:PORT",
      description = "Where this member listens to clients.")
  private String client;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "Where this member keeps its data.")
  private Path directory;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "The name of this cluster, the same on all its members and on no others (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = Cluster.NAME_STANDARD)
  private String name;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "Where this member listens to the others, if not at its own address.")
  private @Nullable String listen;

  @Option(
      names = "--join",
      description =
          "This member is new: it waits until 'balsa member add' makes it one of them. --members"
              + " names the present ones and this one.")
  private boolean join;

  @Option(
      names = "--rejoin",
      description =
          "If the data of this member are damaged, were emptied, or are an old copy, set them aside"
              + " and let the member come back by itself as a new one in its former place.")
  private boolean rejoin;

  @Option(
      names = "--witness",
      description =
          "This member only witnesses: it votes and keeps the log and a snapshot, but no state, and"
              + " answers no clients. Two members with a state and a witness survive the loss of"
              + " any one.")
  boolean witness;

  @Option(
      names = "--quota-backend-bytes",
      paramLabel = "BYTES",
      converter = SnapshotArguments.ByteCount.class,
      description =
          "Refuse writes that would make the store larger than this, such as 100MiB; at most a"
              + " third of a small heap (default: a quarter of the heap, 2GiB at most). The cluster uses"
              + " the smallest of its members.")
  private @Nullable Long quotaBytes;

  @ArgGroup(exclusive = false, heading = "%nHow such a member looks for rot on its disk:%n")
  private ScrubArguments scrub = new ScrubArguments();

  /** Times and bounds, but for those that have options here. */
  MemberSettings memberSettings = MemberSettings.STANDARD;

  @ArgGroup(exclusive = false, heading = "%nTLS of such a member:%n")
  private TlsArguments tls = new TlsArguments();

  @ArgGroup(exclusive = false, heading = "%nHow much one client of such a member may ask:%n")
  private ClientRateArguments rates = new ClientRateArguments();

  @ArgGroup(exclusive = false, heading = "%nThe client port of such a member:%n")
  private ClientPortArguments clientPort = new ClientPortArguments();

  /** The cluster as these options tell of it. */
  Cluster cluster() {
    List<Member> all = new ArrayList<>();
    members.forEach((member, address) -> all.add(Member.of(member, address)));
    Cluster cluster = Cluster.of(all).name(name).directory(directory).settings(memberSettings());
    cluster.member(id);
    if (join) {
      cluster = cluster.joining();
    }
    if (rejoin) {
      cluster = cluster.rejoining();
    }
    if (witness) {
      cluster = cluster.witness();
    }
    return tls.secure(listen == null ? cluster : cluster.listen(listen));
  }

  /** Where clients are listened to. */
  InetSocketAddress clientAddress() {
    return address(client);
  }

  /** Where the other members are listened to. */
  InetSocketAddress peerAddress() {
    return address(listen == null ? cluster().member(id).address() : listen);
  }

  /** How clients are told from strangers. */
  Security clientSecurity() {
    return tls.clients();
  }

  /** All of its times and bounds. */
  MemberSettings memberSettings() {
    MemberSettings all = memberSettings.with(scrub.limits());
    Long quota = quotaBytes;
    return quota == null ? all : all.with(all.store().withStoreBytes(quota));
  }

  /** The bounds of its client port. */
  ServerSettings serverSettings() {
    return ServerSettings.STANDARD
        .withRoomFor(
            memberSettings.store().commandBytesMax(),
            memberSettings.node().timeouts().requestTimeoutMillis())
        .with(rates.limits())
        .with(clientPort.events())
        .withHosts(clientPort.hosts());
  }

  /** Where health checks and metrics have a port of their own. */
  List<InetSocketAddress> metricsAddresses() {
    return clientPort.metrics();
  }

  /** Whether the member begins anew when its data are damaged, old or gone. */
  boolean joins() {
    return join;
  }

  boolean rejoins() {
    return rejoin;
  }

  Path directory() {
    return directory;
  }

  private static InetSocketAddress address(String text) {
    Member parts = Member.of(1, text);
    return new InetSocketAddress(parts.host(), parts.port());
  }
}
