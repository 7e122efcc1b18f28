package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;
import java.util.Arrays;

/**
 * Takes the first free element of a queue: the least key of a prefix that has no {@link #marker}.
 * The element is chosen when the command is applied, so consumers never collide and never try
 * again. Not part of etcd's API; it writes ordinary keys. The answer is a {@link
 * dev.balsa.kv.responses.RangeResponse} with the element or with nothing.
 *
 * <p>Without a lease the element is deleted. With a lease it stays, and gets a marker on that
 * lease. It is also written again, so its version counts how often it was handed out.
 *
 * @param prefix of the elements, at least one byte
 * @param markerPrefix of the markers, at least one byte
 * @param lease for the marker, or 0
 * @param holder the value of the marker
 */
public record TakeRequest(Bytes prefix, Bytes markerPrefix, long lease, Bytes holder)
    implements Request {
  /** The key of an element's marker: that of the element with the other prefix. */
  public Bytes marker(Bytes element) {
    int rest = element.length() - prefix.length();
    byte[] key = Arrays.copyOf(markerPrefix.toArray(), markerPrefix.length() + rest);
    System.arraycopy(element.toArray(), prefix.length(), key, markerPrefix.length(), rest);
    return Bytes.wrap(key);
  }
}
