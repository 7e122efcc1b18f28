package dev.balsa.server.process;

import dev.balsa.Balsa;
import dev.balsa.Cluster;
import dev.balsa.core.Bytes;
import dev.balsa.net.Security;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.events.EventHub;
import dev.balsa.server.rpc.ServedMember;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutionException;

/** A member and its client port, started and stopped together. */
public final class MemberProcess implements AutoCloseable {
  private final Balsa member;
  private final BalsaServer server;
  private boolean closed;

  private MemberProcess(Balsa member, BalsaServer server) {
    this.member = member;
    this.server = server;
  }

  /**
   * Starts both, or neither.
   *
   * @param events tells clients what the member does
   * @param clients the address of the client port
   * @throws dev.balsa.BalsaStartException if the member cannot start
   * @throws java.io.UncheckedIOException if the client port cannot
   */
  public static MemberProcess start(
      Cluster cluster,
      long id,
      EventHub events,
      InetSocketAddress clients,
      ServerSettings settings,
      Security security) {
    Balsa member = cluster.observer(events).start(id);
    try {
      return new MemberProcess(
          member, BalsaServer.start(clients, ServedMember.of(member, events), settings, security));
    } catch (RuntimeException e) {
      member.close();
      throw e;
    }
  }

  /** The same for the clients of this machine, with the standard settings. */
  public static MemberProcess start(Cluster cluster, long id, InetSocketAddress clients) {
    EventHub events = new EventHub(id, Bytes::toString);
    return start(
        cluster, id, events, clients, ServerSettings.STANDARD, new Security.LoopbackOnly());
  }

  public Balsa member() {
    return member;
  }

  public BalsaServer server() {
    return server;
  }

  /**
   * Waits until the member has stopped.
   *
   * @throws ExecutionException if it could not go on; its cause says why
   */
  public void await() throws InterruptedException, ExecutionException {
    member.terminated().get();
  }

  @Override
  public void close() {
    stop();
  }

  /** Stops both; answers whether they had not been stopped before. */
  public synchronized boolean stop() {
    if (closed) {
      return false;
    }
    closed = true;
    server.close();
    member.close();
    return true;
  }
}
