package dev.balsa.internal.partitions;

import dev.balsa.core.Bytes;
import dev.balsa.internal.holds.KeyCache;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import java.util.List;
import java.util.OptionalInt;

/**
 * The keys of a group: {@code SIZE/instance/ID} for each instance, and {@code SIZE/owner/NUMBER}
 * for each partition that has an owner. Both are attached to the instance's lease, and have its
 * <i>signature</i> as the value: its ID, a space, and the value that the application gave.
 *
 * @param group the prefix of the group's name
 * @param size the number of partitions
 */
record PartitionKeys(Bytes group, int size) {
  /** Returns the prefix of all keys, unless the instances have another number of partitions. */
  Bytes prefix() {
    return KeyLayout.concat(group, Bytes.utf8(size + "/"));
  }

  Bytes instance(String id) {
    return KeyLayout.concat(prefix(), Bytes.utf8("instance/" + id));
  }

  Bytes ownerPrefix() {
    return KeyLayout.concat(prefix(), Bytes.utf8("owner/"));
  }

  Bytes owner(int partition) {
    return KeyLayout.concat(ownerPrefix(), Bytes.utf8(Integer.toString(partition)));
  }

  /** Reverses {@link #owner}, or returns empty for any other key. */
  OptionalInt partitionOf(Bytes key) {
    String name = key.utf8();
    long number = KeyCache.number(name.substring(name.lastIndexOf('/') + 1), -1);
    boolean isOwner = number >= 0 && number < size && key.equals(owner((int) number));
    return isOwner ? OptionalInt.of((int) number) : OptionalInt.empty();
  }

  static Bytes signature(String id, String value) {
    return Bytes.utf8(id + " " + value);
  }

  static String valueOf(Bytes signature) {
    String text = signature.utf8();
    return text.substring(text.indexOf(' ') + 1);
  }

  /** Returns the conditions that no instance has another number of partitions. */
  List<Compare> hasSize() {
    return List.of(
        KeyHandle.noKeys(group, prefix()),
        KeyHandle.noKeys(KeyRange.prefixEnd(prefix()), KeyRange.prefixEnd(group)));
  }

  /** Returns a read that finds out the number of partitions that the instances have. */
  RangeRequest anyKey() {
    return RangeRequest.prefix(group).withLimit(1);
  }

  /** Throws {@link #otherSize} if a key of the group has another number of partitions. */
  void requireSize(KeyValue pair) {
    if (!pair.key().utf8().startsWith(prefix().utf8())) {
      throw otherSize(pair);
    }
  }

  /** Returns the exception for a key of the group that does not begin with {@link #prefix}. */
  IllegalStateException otherSize(KeyValue pair) {
    String stored = pair.key().utf8().substring(group.utf8().length()).split("/", 2)[0];
    return new IllegalStateException(
        "%s has %s partitions, not %d. To change the number, stop all of its instances first"
            .formatted(this, stored, size));
  }

  @Override
  public String toString() {
    return "the group " + RecipeContext.name(group);
  }
}
