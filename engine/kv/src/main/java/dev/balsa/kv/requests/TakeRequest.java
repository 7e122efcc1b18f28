package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;
import java.util.Arrays;

/**
 * Takes the first unclaimed element of a queue: the lowest key under a prefix that has no {@link
 * #marker}. The element is chosen when the command is applied, so concurrent consumers never
 * conflict or retry. This request is not part of etcd's API, but it writes ordinary keys. The
 * response is a {@code RangeResponse} that contains the element, if any.
 *
 * <p>Without a lease, the element is deleted. With a lease, it remains, and a marker is attached to
 * the lease. The element is also rewritten, so its version tracks the number of deliveries.
 *
 * @param prefix the prefix of the elements; not empty
 * @param markerPrefix the prefix of the markers; not empty
 * @param lease the lease for the marker, or 0
 * @param holder the value of the marker
 */
public record TakeRequest(Bytes prefix, Bytes markerPrefix, long lease, Bytes holder)
    implements Request {
  /** Returns the key of an element's marker, which is the element's key with the marker prefix. */
  public Bytes marker(Bytes element) {
    int rest = element.length() - prefix.length();
    byte[] key = Arrays.copyOf(markerPrefix.toArray(), markerPrefix.length() + rest);
    System.arraycopy(element.toArray(), prefix.length(), key, markerPrefix.length(), rest);
    return Bytes.wrap(key);
  }
}
