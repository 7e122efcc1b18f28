package dev.balsa.log.directory;

import dev.balsa.core.Configuration;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The beginning of a cluster. The first start of a member stores it, and later lists of members do
 * not change it.
 *
 * @param id tells clusters with a different beginning apart, even if they have the same name. All
 *     members of a cluster have the same id; two members with different ids must refuse each other.
 *     0 while a member waits to join a cluster, see {@link #JOINING}
 * @param voters the first voters, ascending; empty if this member joined later, so that only the
 *     log names the voters
 */
public record Bootstrap(long id, List<Long> voters) {
  /** The value for a member that joins an existing cluster. */
  public static final Bootstrap JOINING = new Bootstrap(0, List.of());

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
    return of(clusterId, voters, List.of());
  }

  /**
   * As {@link #of(long, List)}, for a cluster that begins with data.
   *
   * @param origin numbers that identify the data
   */
  public static Bootstrap of(long clusterId, List<Long> voters, List<Long> origin) {
    ByteBuffer bytes = ByteBuffer.allocate((1 + voters.size() + origin.size()) * Long.BYTES);
    bytes.putLong(clusterId);
    voters.forEach(bytes::putLong);
    origin.forEach(bytes::putLong);
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes.array());
      return new Bootstrap(positive(ByteBuffer.wrap(hash).getLong()), voters);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /**
   * The beginning of a cluster that was recovered from one member of a lost one. The id is random,
   * so that two of them never have the same.
   */
  static Bootstrap recovered(long voter, LongSupplier random) {
    return new Bootstrap(positive(random.getAsLong()), List.of(voter));
  }

  private static long positive(long value) {
    return Math.max(1, value & Long.MAX_VALUE);
  }
}
