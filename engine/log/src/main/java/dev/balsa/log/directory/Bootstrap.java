package dev.balsa.log.directory;

import dev.balsa.core.Configuration;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * The beginning of a cluster. The first start of a member stores it, and later lists of members do
 * not change it.
 *
 * @param id tells clusters with a different beginning apart, even if they have the same name. All
 *     members of a cluster have the same id; two members with different ids must refuse each other.
 *     0 while a member waits to join a cluster, see {@link #JOINING}; negative while a restored
 *     cluster has not formed, see {@link #unformed}
 * @param voters the first voters, ascending; empty if this member joined later, so that only the
 *     log names the voters
 */
public record Bootstrap(long id, List<Long> voters) {
  /** The value for a member that joins an existing cluster. */
  public static final Bootstrap JOINING = new Bootstrap(0, List.of());

  /** The bits of a restored cluster's id that identify its data. The lower 32 bits are random. */
  private static final long ORIGIN_BITS = 0x7fff_ffff_0000_0000L;

  /**
   * Checks the values.
   *
   * @throws IllegalArgumentException if there are voters and no id, or the voters do not fit into a
   *     {@link Configuration}
   */
  public Bootstrap {
    voters = voters.isEmpty() ? List.of() : new Configuration(voters).voters();
    if (id == 0 && !voters.isEmpty()) {
      throw new IllegalArgumentException("a cluster that began with voters has an id");
    }
  }

  /**
   * The beginning of a new cluster. Members with the same cluster id and the same voters get the
   * same result, in whatever order they start.
   *
   * @param voters ascending
   */
  public static Bootstrap of(long clusterId, List<Long> voters) {
    return new Bootstrap(hash(clusterId, voters, List.of()), voters);
  }

  /**
   * Returns the value for a member of a cluster that starts with existing data. The id is a
   * placeholder that depends only on the arguments. The members replace it with a random id when
   * the cluster forms, and exchange no Raft messages before that.
   *
   * @param origin numbers that identify the data
   */
  public static Bootstrap unformed(long clusterId, List<Long> voters, List<Long> origin) {
    return new Bootstrap(Long.MIN_VALUE | (hash(clusterId, voters, origin) & ORIGIN_BITS), voters);
  }

  /** Returns whether an id is the placeholder of a cluster that has not formed. */
  public static boolean isUnformed(long id) {
    return (id & ~ORIGIN_BITS) == Long.MIN_VALUE;
  }

  /** Returns the id of a cluster that forms now, from its placeholder and a random number. */
  public static long formed(long placeholder, long random) {
    return positive((placeholder & ORIGIN_BITS) | (random & ~ORIGIN_BITS));
  }

  /** Returns whether two ids, formed or not, stand for the same data and the same first voters. */
  public static boolean haveSameOrigin(long id, long other) {
    return (id & ORIGIN_BITS) == (other & ORIGIN_BITS);
  }

  private static long hash(long clusterId, List<Long> voters, List<Long> origin) {
    ByteBuffer bytes = ByteBuffer.allocate((1 + voters.size() + origin.size()) * Long.BYTES);
    bytes.putLong(clusterId);
    voters.forEach(bytes::putLong);
    origin.forEach(bytes::putLong);
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes.array());
      return positive(ByteBuffer.wrap(hash).getLong());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  private static long positive(long value) {
    return Math.max(1, value & Long.MAX_VALUE);
  }
}
