package dev.balsa.server;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.InsecureListenException;
import dev.balsa.net.Security;
import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.net.tls.Certificates;
import dev.balsa.server.http.AllowedHosts;
import dev.balsa.server.http.ClientLimits;
import dev.balsa.server.http.Connections;
import dev.balsa.server.http.OpenFiles;
import dev.balsa.server.http.WorkerPool;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client port of a member: HTTP/1.1 with JSON in the shapes of etcd's gateway.
 *
 * <ul>
 *   <li>POST /v3/kv/put, /v3/kv/range, /v3/kv/deleterange, /v3/kv/txn, /v3/maintenance/status
 *   <li>GET /health, /version, /balsa/status
 *   <li>GET /events, for this machine only: the events of the node, one JSON object to a line;
 *       {@code ?after=} a sequence number, {@code ?heartbeats=true}
 * </ul>
 *
 * <p>Requests are linearizable unless they ask for {@code serializable}; such an answer says in
 * headers how old it may be. An answer that something failed says in the header {@code
 * X-Balsa-Outcome} whether it is certain that nothing happened. Safe for use by many threads.
 */
public final class BalsaServer implements AutoCloseable {
  /** How many connections each port for health checks and metrics has. */
  public static final int METRICS_CONNECTIONS_MAX = 64;

  private static final int METRICS_BODY_BYTES_MAX = 1 << 10;
  private static final System.Logger LOG = AsyncLogger.of(BalsaServer.class);

  private final ServedMember member;
  private final ServerSettings settings;
  private final WorkerPool workers;
  private final ClientLimits clientLimits;
  private final HttpPort port;
  private final List<HttpPort> metricsPorts = new CopyOnWriteArrayList<>();
  private final @Nullable Certificates certificates;

  private BalsaServer(
      ServedMember member,
      ServerSettings settings,
      WorkerPool workers,
      ClientLimits clientLimits,
      HttpPort port,
      @Nullable Certificates certificates) {
    this.member = member;
    this.settings = settings;
    this.workers = workers;
    this.clientLimits = clientLimits;
    this.port = port;
    this.certificates = certificates;
  }

  /**
   * Starts to listen for this machine's clients.
   *
   * @param address a loopback address; port 0 for any that is free
   * @throws UncheckedIOException if the address cannot be listened on
   * @throws InsecureListenException if it is no loopback address
   */
  public static BalsaServer start(
      InetSocketAddress address, ServedMember member, ServerSettings settings) {
    return start(address, member, settings, new Security.LoopbackOnly());
  }

  /**
   * Starts to listen.
   *
   * @param address port 0 for any that is free
   * @param security how clients are told from strangers; with TLS every client that shows a
   *     certificate of the trusted authority may do everything, and without such an authority every
   *     client may
   * @throws UncheckedIOException if the address cannot be listened on, or, with a {@link
   *     CertificateFilesException}, there are no certificates that can be used
   * @throws InsecureListenException if the address is not fit for the security
   */
  public static BalsaServer start(
      InetSocketAddress address, ServedMember member, ServerSettings settings, Security security) {
    return start(address, member, settings, security, System::nanoTime);
  }

  /** As {@link #start(InetSocketAddress, ServedMember, ServerSettings, Security)}, by a clock. */
  static BalsaServer start(
      InetSocketAddress address,
      ServedMember member,
      ServerSettings settings,
      Security security,
      LongSupplier nanoClock) {
    security.check(address, "clients");
    Certificates certificates = certificates(security, member);
    long id = member.identity().memberId();
    ClientLimits clientLimits =
        new ClientLimits(
            settings.rates(),
            nanoClock,
            line -> LOG.log(Level.WARNING, "client port of member " + id + ": " + line));
    WorkerPool workers = new WorkerPool(id, clientLimits);
    int connectionsMax =
        OpenFiles.atMost(
            settings.connections().connectionsMax(), OpenFiles.free(), OpenFiles.CLIENTS_PART);
    if (connectionsMax < settings.connections().connectionsMax()) {
      LOG.log(
          Level.WARNING,
          ("client port of member %s: takes %s connections at a time, not %s, since this"
                  + " process may not open more files (ulimit -n)")
              .formatted(id, connectionsMax, settings.connections().connectionsMax()));
    }
    Connections connections =
        new Connections(
            connectionsMax, settings.connections().connectionsPerAddressMax(), System::nanoTime);
    AllowedHosts hosts = AllowedHosts.of(address, security, settings.hosts());
    Router router =
        new Router(
            member,
            settings,
            workers,
            clientLimits,
            new EtcdServices(member, settings, workers, clientLimits).methods());
    try {
      HttpPort port =
          HttpPort.open(
              address,
              settings.threads(),
              "balsa-" + id + "-client",
              connections,
              new HttpPipeline(settings, connections, router, clientLimits, hosts, certificates));
      return new BalsaServer(member, settings, workers, clientLimits, port, certificates);
    } catch (UncheckedIOException e) {
      if (certificates != null) {
        certificates.close();
      }
      workers.close();
      throw e;
    }
  }

  private static @Nullable Certificates certificates(Security security, ServedMember member) {
    if (!(security instanceof Security.Tls tls)) {
      return null;
    }
    String whose = "client port of member " + MemberId.text(member.identity().memberId()) + ": ";
    try {
      return Certificates.load(
          tls.files(),
          null,
          new Certificates.Watcher() {
            @Override
            public void loaded(String text) {
              LOG.log(Level.INFO, whose + text);
            }

            @Override
            public void kept(String text) {
              LOG.log(Level.ERROR, whose + text);
            }
          });
    } catch (CertificateFilesException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  /**
   * Answers /livez, /readyz, /health and /metrics at another address, too, and nothing else there.
   * It speaks plain HTTP and asks for no certificate, since health checks have none; so it may be
   * open to all monitoring programs. It has threads and connections of its own, {@value
   * #METRICS_CONNECTIONS_MAX} at most, and closes with this server.
   *
   * @param address port 0 for any that is free
   * @return where it listens
   * @throws UncheckedIOException if the address cannot be listened on
   */
  public InetSocketAddress listenForMetrics(InetSocketAddress address) {
    int most = OpenFiles.atMost(METRICS_CONNECTIONS_MAX, OpenFiles.free(), OpenFiles.OTHERS_PART);
    Connections connections = new Connections(most, most, System::nanoTime);
    ServerSettings small =
        settings.with(
            new ServerSettings.RequestLimits(
                METRICS_BODY_BYTES_MAX,
                METRICS_CONNECTIONS_MAX * METRICS_BODY_BYTES_MAX,
                settings.requests().headerBytesMax(),
                settings.requests().jsonDepthMax()));
    AllowedHosts hosts = AllowedHosts.of(address, new Security.UnsafePlaintext(), settings.hosts());
    HttpPort opened =
        HttpPort.open(
            address,
            1,
            "balsa-" + member.identity().memberId() + "-metrics",
            connections,
            new HttpPipeline(
                small,
                connections,
                new Router(member, small, clientLimits),
                clientLimits,
                hosts,
                null));
    metricsPorts.add(opened);
    return opened.address();
  }

  /** Where clients are listened for. */
  public InetSocketAddress boundAddress() {
    return port.address();
  }

  /** How many connections there are. */
  public int connectionCount() {
    return port.connections().count();
  }

  /** Stops listening and closes every connection; waits for that, a few seconds at most. */
  @Override
  public void close() {
    port.close();
    metricsPorts.forEach(HttpPort::close);
    if (certificates != null) {
      certificates.close();
    }
    workers.close();
  }
}
