package dev.balsa.internal.partitions;

import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionMembership;
import dev.balsa.recipes.PartitionTask;
import dev.balsa.telemetry.Metric;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32;

/** A group of partitions. Only its memberships have state. */
public final class PartitionsRecipe implements PartitionGroup {
  private final RecipeContext context;
  private final PartitionKeys keys;

  public PartitionsRecipe(RecipeContext context, Bytes prefix, int size) {
    if (size < 1 || size > SIZE_MAX) {
      throw new IllegalArgumentException(
          "a group must have 1 to " + SIZE_MAX + " partitions, but the number is " + size);
    }
    this.context = context;
    this.keys = new PartitionKeys(prefix, size);
  }

  /** Returns the gauges of a member or client, which add up all of its memberships. */
  public static List<Metric> metrics(RecipeContext context) {
    LongSupplier owned = () -> sum(context, each -> each.owned().size());
    LongSupplier failing = () -> sum(context, each -> each.failing().size());
    return List.of(
        new Metric("balsa.partitions.owned", "Partitions that this instance owns.", false, owned),
        new Metric("balsa.partitions.failing", "Partitions whose task fails.", false, failing));
  }

  private static long sum(RecipeContext context, ToLongFunction<Membership> count) {
    return List.copyOf(context.participants()).stream()
        .mapToLong(each -> each instanceof Membership joined ? count.applyAsLong(joined) : 0)
        .sum();
  }

  @Override
  public int size() {
    return keys.size();
  }

  @Override
  public int partitionOf(String key) {
    CRC32 checksum = new CRC32();
    checksum.update(key.getBytes(StandardCharsets.UTF_8));
    return (int) (checksum.getValue() % size());
  }

  @Override
  public Optional<String> owner(int partition) {
    RangeRequest read = RangeRequest.of(keys.owner(Objects.checkIndex(partition, size())));
    KeyValue pair = KeyHandle.first(context.read(ReadMode.LINEARIZABLE, read));
    if (pair == null) {
      KeyValue any = KeyHandle.first(context.read(ReadMode.LINEARIZABLE, keys.anyKey()));
      if (any != null) {
        keys.requireSize(any);
      }
      return Optional.empty();
    }
    return context.report(Optional.of(PartitionKeys.valueOf(pair.value())));
  }

  @Override
  public Map<Integer, String> owners() {
    Map<Integer, String> owners = new TreeMap<>();
    RangeRequest read = RangeRequest.prefix(keys.group());
    for (KeyValue pair : context.read(ReadMode.LINEARIZABLE, read).kvs()) {
      keys.requireSize(pair);
      keys.partitionOf(pair.key())
          .ifPresent(partition -> owners.put(partition, PartitionKeys.valueOf(pair.value())));
    }
    return context.report(Collections.unmodifiableMap(owners));
  }

  @Override
  public PartitionMembership join(PartitionTask task) {
    return join(context.address(), task);
  }

  @Override
  public PartitionMembership join(String value, PartitionTask task) {
    RetriedCode.check();
    NonBlocking.check();
    context.state().requireOpen();
    return new Membership(context, keys, KeyLayout.checked("value", value), task).join();
  }

  @Override
  public String toString() {
    return keys.toString();
  }
}
