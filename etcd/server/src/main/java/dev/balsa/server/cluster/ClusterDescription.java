package dev.balsa.server.cluster;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationCodec;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.Identity;
import dev.balsa.net.Security;
import dev.balsa.net.tcp.PeerCalls;
import dev.balsa.node.NodeStatus;
import dev.balsa.server.rpc.ServedMember;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A member's answer to a process that has no data yet and asks which member it is.
 *
 * @param bootstrapId as in {@link Identity}
 * @param appliedIndex tells the newest of several answers
 * @param started the members that have run before
 */
public record ClusterDescription(
    long clusterId,
    long bootstrapId,
    long appliedIndex,
    Configuration members,
    List<Long> started) {
  /** The call that asks for one. */
  static final Bytes QUESTION = Bytes.EMPTY;

  static ClusterDescription of(ServedMember member) {
    NodeStatus status = member.node().status();
    Configuration members = status.members().configuration();
    List<Long> started =
        member.store().view().members().values().stream()
            .filter(each -> !each.name().isEmpty())
            .map(MemberAttributes::id)
            .filter(members::isMember)
            .toList();
    Identity identity = member.identity();
    return new ClusterDescription(
        identity.clusterId(), identity.bootstrapId(), status.appliedIndex(), members, started);
  }

  /**
   * Asks the member at a peer URL, and waits for its answer.
   *
   * @throws IOException if none comes
   */
  public static ClusterDescription ask(MemberUrl peer, Security security, int timeoutMillis)
      throws IOException {
    Bytes reply =
        new PeerCalls(security, 0).call(peer.host(), peer.port(), QUESTION, timeoutMillis);
    ByteReader in = new ByteReader("the description of a cluster", reply);
    return new ClusterDescription(
        in.anyLong("cluster id"),
        in.anyLong("bootstrap id"),
        in.count("applied index"),
        ConfigurationCodec.decode(in.bytes("members")),
        Stream.generate(() -> in.member("started member"))
            .limit(in.remaining() / Long.BYTES)
            .toList());
  }

  Bytes encode() {
    ByteWriter out =
        new ByteWriter(256)
            .anyLong(clusterId)
            .anyLong(bootstrapId)
            .anyLong(appliedIndex)
            .bytes(ConfigurationCodec.encode(members));
    started.forEach(out::anyLong);
    return out.written();
  }

  /** The member at one of these peer URLs; 0 if there is none. */
  public long memberAt(List<MemberUrl> urls) {
    return members.addresses().stream()
        .filter(each -> urls.stream().anyMatch(url -> url.address().equals(each.address())))
        .mapToLong(Configuration.Address::member)
        .findFirst()
        .orElse(0);
  }

  /**
   * Whether a member is one of the voters with which the cluster began, and all of them still vote.
   */
  public boolean isInitialVoter(long member) {
    return members.voters().contains(member)
        && Bootstrap.of(clusterId, members.voters()).id() == bootstrapId;
  }
}
