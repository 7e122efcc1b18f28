package dev.balsa.log.directory;

import dev.balsa.core.Check;
import dev.balsa.core.Configuration;
import dev.balsa.log.Sha256;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The initial configuration of a cluster. It is stored at a member's first start and is unaffected
 * by later member lists.
 *
 * @param id distinguishes clusters that were bootstrapped differently, even if they have the same
 *     name. All members of a cluster share it, and members with different IDs must reject each
 *     other. It is 0 while a member waits to join (see {@link #JOINING}) and negative until a
 *     restored cluster has formed (see {@link #unformed})
 * @param voters the initial voters in ascending order; empty if this member joined later, in which
 *     case the voters are only in the log
 * @param aliases the IDs under which a server shows the cluster's initial members to its clients,
 *     or an empty list. Members that joined later have them too. The engine only stores them
 */
public record Bootstrap(long id, List<Long> voters, List<Long> aliases) {
  /** The value for a member that joins an existing cluster. */
  public static final Bootstrap JOINING = new Bootstrap(0, List.of());

  /** The bits of a restored cluster's ID that identify its data. The lower 32 bits are random. */
  private static final long ORIGIN_BITS = 0x7fff_ffff_0000_0000L;

  /**
   * Validates the arguments.
   *
   * @throws IllegalArgumentException if there are voters but no ID, or the voters do not form a
   *     valid {@link Configuration}
   */
  public Bootstrap {
    aliases = List.copyOf(aliases);
    Check.range("the number of aliases", aliases.size(), 0, Configuration.VOTERS_MAX);
    voters = voters.isEmpty() ? List.of() : new Configuration(voters).voters();
    if (id == 0 && !voters.isEmpty()) {
      throw new IllegalArgumentException(
          "the bootstrap ID must not be 0 if there are initial voters");
    }
  }

  /** Creates a value without aliases. */
  public Bootstrap(long id, List<Long> voters) {
    this(id, voters, List.of());
  }

  /** Returns a copy with the given aliases. */
  public Bootstrap withAliases(List<Long> newAliases) {
    return new Bootstrap(id, voters, newAliases);
  }

  /**
   * Returns the value for a new cluster. The result depends only on the cluster ID and the voters,
   * so members may start in any order.
   *
   * @param voters the initial voters in ascending order
   */
  public static Bootstrap of(long clusterId, List<Long> voters) {
    return new Bootstrap(hash(clusterId, voters, List.of()), voters);
  }

  /**
   * Returns the value for a member of a cluster that starts with existing data. The ID is a
   * placeholder that depends only on the arguments. The members replace it with a random ID when
   * the cluster forms, and exchange no Raft messages before that.
   *
   * @param origin numbers that identify the data
   */
  public static Bootstrap unformed(long clusterId, List<Long> voters, List<Long> origin) {
    return new Bootstrap(Long.MIN_VALUE | (hash(clusterId, voters, origin) & ORIGIN_BITS), voters);
  }

  /** Returns whether an ID is the placeholder of a cluster that has not formed. */
  public static boolean isUnformed(long id) {
    return (id & ~ORIGIN_BITS) == Long.MIN_VALUE;
  }

  /** Returns the ID of a newly formed cluster, derived from its placeholder and a random number. */
  public static long formed(long placeholder, long random) {
    return positive((placeholder & ORIGIN_BITS) | (random & ~ORIGIN_BITS));
  }

  /** Returns whether two IDs, formed or not, denote the same data and the same initial voters. */
  public static boolean haveSameOrigin(long id, long other) {
    return origin(id) == origin(other);
  }

  /** Returns the part of an ID that {@link #haveSameOrigin} compares. */
  public static long origin(long id) {
    return id & ORIGIN_BITS;
  }

  private static long hash(long clusterId, List<Long> voters, List<Long> origin) {
    ByteBuffer bytes = ByteBuffer.allocate((1 + voters.size() + origin.size()) * Long.BYTES);
    bytes.putLong(clusterId);
    voters.forEach(bytes::putLong);
    origin.forEach(bytes::putLong);
    byte[] hash = Sha256.newDigest().digest(bytes.array());
    return positive(ByteBuffer.wrap(hash).getLong());
  }

  private static long positive(long value) {
    return Math.max(1, value & Long.MAX_VALUE);
  }
}
