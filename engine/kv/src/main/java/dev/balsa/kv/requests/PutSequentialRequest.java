package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends a value under a prefix. The key is the prefix followed by the next sequence number in
 * {@value #DIGITS} decimal digits, so key order matches write order. The number is chosen when the
 * command is applied, so concurrent writers never conflict or retry. This request is not part of
 * etcd's API, but it writes ordinary keys.
 *
 * <p>The next number is the lowest one whose key is greater than every existing key in the prefix's
 * numbered range. Numbers start at 1 and normally increase by one. A number is reused if the last
 * key of the prefix is deleted; createRevision distinguishes the two keys.
 *
 * @param prefix the prefix; not empty
 * @param value the value, which may be empty
 * @param descending whether the numbers instead start at {@link #NUMBER_MAX} and decrease, so that
 *     the new key is the first one
 */
public record PutSequentialRequest(Bytes prefix, Bytes value, boolean descending)
    implements RequestOp {
  /** The number of digits in a sequence number. */
  public static final int DIGITS = 16;

  /** The maximum sequence number. */
  public static final long NUMBER_MAX = 9_999_999_999_999_999L;

  /** Creates a request that adds a last key. */
  public PutSequentialRequest(Bytes prefix, Bytes value) {
    this(prefix, value, false);
  }

  /** Returns the read of the existing key that the new one will be next to. */
  public RangeRequest neighbor() {
    return neighborFrom(numbered(prefix).from());
  }

  /** Like {@link #neighbor}, but ignores the keys below a given one. */
  public RangeRequest neighborFrom(Bytes first) {
    // etcd loads the whole range to sort it, unless the order is left unspecified.
    return RangeRequest.range(first, Objects.requireNonNull(numbered(prefix).to()))
        .sorted(SortTarget.KEY, descending ? SortOrder.NONE : SortOrder.DESCEND)
        .withLimit(1)
        .withoutValues();
  }

  /**
   * Returns the key that this request writes.
   *
   * @param neighbor the key that {@link #neighbor} finds, or null if there is none
   * @throws KvException if no number is left
   */
  public Bytes keyNextTo(@Nullable Bytes neighbor) {
    long number = descending ? NUMBER_MAX : 1;
    if (neighbor != null) {
      number = numberAbove(prefix, neighbor) - (descending ? 2 : 0);
    }
    if (number < 1 || number > NUMBER_MAX) {
      throw new KvException(KvError.SEQUENCE_EXHAUSTED);
    }
    return key(prefix, number);
  }

  /** Returns the range of the numbered keys under a prefix. */
  public static KeyRange numbered(Bytes prefix) {
    byte[] end = Arrays.copyOf(prefix.toArray(), prefix.length() + 1);
    end[prefix.length()] = '9' + 1;
    return new KeyRange(key(prefix, 1), Bytes.wrap(end));
  }

  /** Returns the key for a sequence number. */
  public static Bytes key(Bytes prefix, long number) {
    byte[] key = Arrays.copyOf(prefix.toArray(), prefix.length() + DIGITS);
    long rest = number;
    for (int i = key.length - 1; i >= prefix.length(); i--) {
      key[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return Bytes.wrap(key);
  }

  /**
   * Returns the lowest number whose key is greater than the given key from {@link #numbered}. The
   * result may exceed {@link #NUMBER_MAX}.
   */
  public static long numberAbove(Bytes prefix, Bytes key) {
    long number = 0;
    long unit = NUMBER_MAX + 1;
    for (int i = prefix.length(); i < prefix.length() + DIGITS; i++) {
      int digit = i < key.length() ? (key.at(i) & 0xff) - '0' : -1;
      if (digit < 0) {
        return number * unit;
      }
      if (digit > 9) {
        return (number + 1) * unit;
      }
      number = 10 * number + digit;
      unit /= 10;
    }
    return number + 1;
  }
}
