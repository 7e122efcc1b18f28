package dev.balsa.internal.member;

import dev.balsa.Balsa;
import dev.balsa.Machine;
import dev.balsa.Member;
import dev.balsa.codec.Codec;
import dev.balsa.core.Configuration;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.machine.MachineTypes;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.net.HostPort;
import dev.balsa.net.NetListener;
import dev.balsa.net.Security;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.Transport;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster, as a program that is to be one of its members sees it. Immutable: each method that
 * changes something answers with another instance.
 *
 * @param name the same on all members and all their data directories, and on no other cluster; the
 *     members compare the cluster id that is made from it
 * @param members all of them, this one too, ascending by id; the same on each
 * @param directory where this member keeps its data, or null if that is yet to be said
 * @param memberSettings times and bounds
 * @param observers watch the node
 * @param network how the started member connects to the others
 * @param part the part of the started member in the cluster
 */
public record MemberConfig(
    String name,
    List<Member> members,
    @Nullable Path directory,
    MemberSettings memberSettings,
    List<Observing> observers,
    Network network,
    Part part) {
  /**
   * How a member connects to the others.
   *
   * @param listen where it listens for them if not at its own address, as {@code host:port}, or
   *     null
   * @param security how members know each other
   * @param listener watches the connections
   */
  public record Network(@Nullable String listen, Security security, NetListener listener) {
    /** Listens on the member's own address, which must be a loopback address. */
    static final Network DEFAULT = new Network(null, new Security.LoopbackOnly(), NetListener.NONE);
  }

  /**
   * The part of a member in the cluster.
   *
   * @param joins whether it is new, and waits until the others make it one of them; see {@link
   *     #joining}
   * @param rejoins whether it comes back by itself if it has lost its data; see {@link #rejoining}
   * @param witness whether it keeps no state; see {@link #witness}
   * @param machines the state machines of its program; see {@link #machine(Supplier)}
   */
  public record Part(
      boolean joins, boolean rejoins, boolean witness, List<MachineType<?, ?, ?>> machines) {
    /** An initial member that stores the full state. */
    static final Part DEFAULT = new Part(false, false, false, List.of());
  }

  /** Makes an observer of a member that is about to start. */
  public interface Observing {
    /**
     * Creates one.
     *
     * @param log the log of the member; it may be read and must not be written
     */
    NodeObserver of(SegmentedLog log);

    /**
     * Stands between the member and its connections, if it wants to. For experiments and lessons:
     * by delaying or dropping messages it may cost the cluster its leader, but no acknowledged
     * write, as long as it invents no messages.
     *
     * @return the transport itself, or one that passes on to it
     */
    default Transport between(Transport transport) {
      return transport;
    }
  }

  /** The name of a cluster that was given none. */
  public static final String NAME_DEFAULT = "balsa";

  private static final int NAME_LENGTH_MAX = 200;

  /**
   * Checks the members.
   *
   * @throws IllegalArgumentException if the name is empty or longer than 200 characters, members
   *     are none or more than {@link Configuration#VOTERS_MAX}, two share an id or an address, or
   *     the quota of the store is above {@link MemberSettings#quotaBytesMax} for the heap of this
   *     program
   */
  public MemberConfig {
    if (name.isEmpty() || name.length() > NAME_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "cluster name must be 1 to %s characters long, but its length is %s"
              .formatted(NAME_LENGTH_MAX, name.length()));
    }
    members = members.stream().sorted(Comparator.comparingLong(Member::id)).toList();
    observers = List.copyOf(observers);
    MemberSettings.checkQuota(
        memberSettings.store().storeBytesMax(), Runtime.getRuntime().maxMemory());
    Set<String> addresses = new HashSet<>();
    Set<Long> ids = new HashSet<>();
    for (Member member : members) {
      if (!ids.add(member.id())) {
        throw new IllegalArgumentException("duplicate member ID " + member.id());
      }
      if (!addresses.add(member.address())) {
        throw new IllegalArgumentException("duplicate member address " + member.address());
      }
    }
    Configuration checked = new Configuration(members.stream().map(Member::id).toList());
    String listen = network.listen();
    if (listen != null) {
      HostPort.host(listen);
      int port = HostPort.port(listen);
      if (port < 0 || port > 65_535) {
        throw new IllegalArgumentException(
            "invalid listen port %s: must be from 0 to 65535 (cluster %s)"
                .formatted(port, checked));
      }
    }
  }

  /** Creates a cluster from {@code host:port} addresses, numbering the members from 1. */
  public static MemberConfig at(String... addresses) {
    List<Member> members = new ArrayList<>();
    for (String address : addresses) {
      members.add(Member.of(members.size() + 1, address));
    }
    return of(members);
  }

  /** A cluster of members with chosen ids. */
  public static MemberConfig of(List<Member> members) {
    return new MemberConfig(
        NAME_DEFAULT,
        members,
        null,
        MemberSettings.DEFAULT,
        List.of(),
        Network.DEFAULT,
        Part.DEFAULT);
  }

  /** Returns a copy with the given members. */
  public MemberConfig members(List<Member> newMembers) {
    return new MemberConfig(name, newMembers, directory, memberSettings, observers, network, part);
  }

  /** The cluster with another name. */
  public MemberConfig name(String newName) {
    return new MemberConfig(newName, members, directory, memberSettings, observers, network, part);
  }

  /** With a directory for the data of the member that is started; made if it is not there. */
  public MemberConfig directory(Path newDirectory) {
    return new MemberConfig(name, members, newDirectory, memberSettings, observers, network, part);
  }

  /**
   * Listening for the other members at an address other than the member's own, such as {@code
   * 0.0.0.0:8000}.
   */
  public MemberConfig listen(String newListen) {
    return network(new Network(newListen, network.security(), network.listener()));
  }

  /** With other times and bounds. */
  public MemberConfig settings(MemberSettings newSettings) {
    return new MemberConfig(name, members, directory, newSettings, observers, network, part);
  }

  /** Watched by a further observer. */
  public MemberConfig observer(NodeObserver observer) {
    return observing(log -> observer);
  }

  /**
   * Watched by a further observer, which is made when the member's log has been opened and before
   * the member runs.
   */
  public MemberConfig observing(Observing observing) {
    List<Observing> all = new ArrayList<>(observers);
    all.add(observing);
    return new MemberConfig(name, members, directory, memberSettings, all, network, part);
  }

  /** With its connections watched. */
  public MemberConfig netListener(NetListener newNetListener) {
    return network(new Network(network.listen(), network.security(), newNetListener));
  }

  /**
   * With certificates: members show each other theirs, which must name the member and this cluster
   * as {@link dev.balsa.net.tls.CertificateNames#member} does, and their messages are encrypted.
   * The files may be replaced while the member runs.
   */
  public MemberConfig tls(TlsFiles files) {
    return security(new Security.Tls(files));
  }

  /**
   * Without certificates, even if other machines can reach the member: it trusts every machine that
   * connects. Without this and without {@link #tls} a member listens on loopback addresses only.
   */
  public MemberConfig unsafeWithoutTls() {
    return security(new Security.UnsafePlaintext());
  }

  /**
   * The cluster as a new member sees that is yet to be added: it takes part in nothing until a
   * change of the members names it, see {@link dev.balsa.BalsaMember#addVoter}. The members are the present
   * ones and this one. To say so again when it is started a second time does no harm.
   *
   * <p>If the others remember an earlier data directory with this number, the member stops with
   * {@link BalsaStartException.Kind#FENCED}. Start it again: it then joins as the replacement of
   * that directory, as with {@link #rejoining}.
   */
  public MemberConfig joining() {
    return part(new Part(true, part.rejoins(), part.witness(), part.machines()));
  }

  /**
   * With members that rejoin by themselves after a loss of data: if a data directory is damaged,
   * was emptied, or is an old copy that the others refuse, it is set aside, into a folder {@code
   * lost-1} inside it, and the member begins again as a learner, in the place of the lost
   * directory, which loses its vote. It votes again when it has caught up. This needs a leader, and
   * thus a majority of the others. The only member of a cluster stays stopped. See
   * docs/server/repair.md.
   *
   * <p>A running member that the others refuse stops, see {@link Balsa#terminated}, and rejoins
   * when it is started again.
   */
  public MemberConfig rejoining() {
    return part(new Part(part.joins(), true, part.witness(), part.machines()));
  }

  /**
   * With this member as a {@link dev.balsa.node.Witness}: it votes, and keeps the log and a
   * snapshot that another member took, but no state, so values, maps and lists cannot be asked
   * here. Two members with a state and a witness survive the loss of any one. It leads only as long
   * as no other can. Started without this again, it has a state again.
   */
  public MemberConfig witness() {
    return part(new Part(part.joins(), part.rejoins(), true, part.machines()));
  }

  /**
   * With a state machine of the program, such as {@code Bank::new}. It shares the log, the
   * snapshots and the directory with the values, maps and lists. Name it on every member. Its
   * commands, answers and state are written as {@linkplain Codec#json JSON}, and {@code Bytes} as
   * they are.
   *
   * @param maker makes one without a state, each time another one
   * @throws IllegalArgumentException if there is one of this name already, its class does not say
   *     of which types it is a {@link Machine}, or there is no JSON for one of them
   */
  public <C, R extends @Nullable Object, S> MemberConfig machine(
      Supplier<? extends Machine<C, R, S>> maker) {
    return machine(MachineTypes.of(maker, null));
  }

  /**
   * As {@link #machine(Supplier)}, with a faster codec for the commands, the same on all members.
   */
  public <C, R extends @Nullable Object, S> MemberConfig machine(
      Supplier<? extends Machine<C, R, S>> maker, Codec<C> commands) {
    return machine(MachineTypes.of(maker, commands));
  }

  private MemberConfig machine(MachineType<?, ?, ?> type) {
    return part(
        new Part(
            part.joins(),
            part.rejoins(),
            part.witness(),
            MachineTypes.with(part.machines(), type)));
  }

  private MemberConfig part(Part newPart) {
    return new MemberConfig(name, members, directory, memberSettings, observers, network, newPart);
  }

  private MemberConfig network(Network newNetwork) {
    return new MemberConfig(name, members, directory, memberSettings, observers, newNetwork, part);
  }

  private MemberConfig security(Security newSecurity) {
    return network(new Network(network.listen(), newSecurity, network.listener()));
  }

  /**
   * Starts one of the members in this process. It takes part from now on, whether others are there
   * yet or not.
   *
   * @param member its id; the position in the list that was given to {@link #at}, from 1
   * @throws IllegalArgumentException if the cluster has no such member or no directory was named;
   *     nothing was touched
   * @throws BalsaStartException if it cannot start
   */
  public EmbeddedMember start(long member) {
    return EmbeddedMember.start(this, member);
  }

  /**
   * A member by its id.
   *
   * @throws IllegalArgumentException if there is none
   */
  public Member member(long id) {
    for (Member member : members) {
      if (member.id() == id) {
        return member;
      }
    }
    throw new IllegalArgumentException(
        "the cluster has no member "
            + id
            + "; its members are "
            + members.stream().map(Member::id).toList());
  }

  /**
   * The id of the cluster, between members and on disk: the first 8 bytes of the SHA-256 of its
   * name, without the sign. A name from {@link #nameOf} stands for its id.
   */
  public long clusterId() {
    return id(name);
  }

  /** The name for a cluster of which only the id is known: {@code 0x} and 16 hexadecimal digits. */
  public static String nameOf(long clusterId) {
    return "0x" + HexFormat.of().toHexDigits(clusterId);
  }

  /** The {@link #clusterId} of a cluster with a name. */
  public static long id(String name) {
    if (name.matches("0x[0-9a-f]{16}")) {
      return HexFormat.fromHexDigitsToLong(name.substring(2));
    }
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
      return ByteBuffer.wrap(hash).getLong() & Long.MAX_VALUE;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }

  /**
   * The record of a member's very first start: that the cluster begins with these members, or that
   * it joins one.
   */
  public Bootstrap bootstrap() {
    return part.joins()
        ? Bootstrap.JOINING
        : Bootstrap.of(clusterId(), members.stream().map(Member::id).toList());
  }
}
