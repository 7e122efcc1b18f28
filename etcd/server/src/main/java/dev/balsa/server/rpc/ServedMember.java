package dev.balsa.server.rpc;

import dev.balsa.Balsa;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.log.directory.Identity;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.net.tcp.PeerCalls;
import dev.balsa.net.tls.CurrentCertificates;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.events.EventHub;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The member that a server gives clients access to. The server uses all of it and closes none of
 * it.
 *
 * @param who the source of its identity, complete only once it has been let into a cluster; called
 *     from any thread
 * @param node takes its requests
 * @param store its state machine
 * @param limits what its clients may ask for
 * @param links the state of its connections to the others; called from any thread
 * @param events its events; must be among its node's observers
 * @param calls as {@link dev.balsa.net.tcp.TcpTransport#calls}
 * @param peerCertificates as {@link dev.balsa.net.tcp.TcpTransport#pollCertificates}
 */
public record ServedMember(
    Supplier<Identity> who,
    RaftNode node,
    Store store,
    StoreLimits limits,
    Supplier<? extends Collection<PeerConnectionStatus>> links,
    EventHub events,
    Function<PeerCalls.Handler, PeerCalls> calls,
    Supplier<Optional<CurrentCertificates>> peerCertificates) {
  public Identity identity() {
    return who.get();
  }

  /**
   * A member that runs.
   *
   * @param events must have been given to its cluster as an observer before it started
   */
  public static ServedMember of(Balsa member, EventHub events) {
    return new ServedMember(
        member::identity,
        member.raftNode(),
        member.store(),
        member.memberSettings().store(),
        () -> member.transport().status().values(),
        events,
        member.transport()::calls,
        member.transport()::pollCertificates);
  }
}
