package dev.balsa.internal.queue;

import dev.balsa.core.Bytes;
import dev.balsa.internal.holds.KeyCache;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;

/**
 * The keys of a queue. A <em>group</em> consists of the delayed elements that one lease times, and
 * is named after that lease.
 *
 * <table>
 * <caption>Keys below the prefix</caption>
 * <tr><td>{@code delay-groups/GROUP}<td>exists while the group has elements
 * <tr><td>{@code delayed/GROUP/NUMBER-DELIVERIES}<td>a delayed element
 * <tr><td>{@code ready/NUMBER}<td>an element that is available or is being delivered
 * <tr><td>{@code ready/NUMBER-GROUPINDEX-DELIVERIES}<td>such an element that was delayed before
 * <tr><td>{@code taken/...}<td>marks the element with the same suffix as being delivered
 * <tr><td>{@code timers/GROUP}<td>is attached to the lease, so it exists until the group is due
 * </table>
 *
 * <p>Each group has a permanent key and a key that expires with the lease. Before each take, a
 * consumer compares the numbers of these two kinds of keys. If they differ, a group is due, and the
 * consumer moves some of its elements to the tail.
 *
 * @param prefix the prefix of all keys, which ends with a slash
 */
public record QueueKeys(Bytes prefix) {
  /** Returns the prefix of the elements that are not delayed. */
  public Bytes ready() {
    return below("ready/");
  }

  /** Returns the prefix of the markers of delivered elements. */
  public Bytes taken() {
    return below("taken/");
  }

  /** Returns the key that marks an element as delivered. */
  Bytes marker(Bytes element) {
    return KeyLayout.concat(taken(), element.slice(ready().length(), element.length()));
  }

  /** Returns the range of all elements, whether they are delayed or not. */
  public RangeRequest elements() {
    return RangeRequest.range(below("delayed/"), KeyRange.prefixEnd(ready()));
  }

  /** Returns the range of the markers and timers. Deleting one can make an element available. */
  KeyRange obstacles() {
    return KeyRange.of(taken(), KeyRange.prefixEnd(timer("")));
  }

  Bytes group(String group) {
    return below("delay-groups/" + group);
  }

  Bytes timer(String group) {
    return below("timers/" + group);
  }

  /** Returns the prefix of the elements of a group. */
  Bytes delayed(String group) {
    return below("delayed/" + group + "/");
  }

  Bytes delayed(String group, long number, long deliveries) {
    return KeyLayout.concat(delayed(group), Bytes.utf8("%016x-%s".formatted(number, deliveries)));
  }

  /**
   * Returns the new key of a delayed element. It sorts between the given key and the next
   * sequential one, so it conflicts with no producer.
   *
   * @param index the element's place among those that are moved together, below 256
   */
  Bytes moved(Bytes sequential, String group, int index, KeyValue element) {
    String suffix = "-%s%02x-%s".formatted(group, index, earlierDeliveries(element));
    return KeyLayout.concat(sequential, Bytes.utf8(suffix));
  }

  /** Returns how often an element was delivered before it got its present key. */
  long earlierDeliveries(KeyValue element) {
    String key = element.key().utf8();
    // A hyphen in the queue's name is followed by a slash, so it does not start a number.
    return KeyCache.number(key.substring(key.lastIndexOf('-') + 1), 0);
  }

  private Bytes below(String rest) {
    return KeyLayout.concat(prefix, Bytes.utf8(rest));
  }
}
