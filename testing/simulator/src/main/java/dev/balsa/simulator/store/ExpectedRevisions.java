package dev.balsa.simulator.store;

import dev.balsa.core.Bytes;
import dev.balsa.kv.Lease;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.simulator.invariants.BrokenProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A full copy of the pairs under {@link #PREFIX} for every revision that changed them. It reads
 * only present pairs, so it shares no mistake with the store's history.
 */
final class ExpectedRevisions {
  static final String PREFIX = "e/";

  /** A change of one key, with null for an absent pair. */
  record Event(long revision, Bytes key, @Nullable KeyValue before, @Nullable KeyValue after) {}

  private static final KeyRange ALL = under("");

  private final NavigableMap<Long, Map<Bytes, KeyValue>> states =
      new TreeMap<>(Map.of(0L, Map.of()));

  static Bytes key(String name) {
    return Bytes.utf8(PREFIX + name);
  }

  static KeyRange under(String name) {
    return KeyRange.of(key(name), KeyRange.prefixEnd(key(name)));
  }

  /** Takes the step of one entry. */
  void add(StoreView before, StoreView after) {
    if (after.revision() == before.revision()) {
      return;
    }
    Map<Bytes, KeyValue> state = states.lastEntry().getValue();
    long revision = before.revision();
    // A tick can end several leases, each in a revision of its own.
    for (Lease lease : before.leases().all()) {
      if (after.leases().get(lease.id()) == null) {
        state = new TreeMap<>(state);
        if (state.values().removeIf(pair -> pair.lease() == lease.id())) {
          states.put(++revision, state);
        }
      }
    }
    Map<Bytes, KeyValue> present = new TreeMap<>();
    after.scan(ALL, pair -> present.put(pair.key(), pair) == null);
    if (revision > before.revision() && (revision != after.revision() || !present.equals(state))) {
      throw new BrokenProperty(
          "a lease takes exactly its keys with it, in one revision",
          "revision %d has %s instead of %s".formatted(after.revision(), present, state));
    }
    if (!present.equals(state)) {
      states.put(after.revision(), present);
    }
  }

  /** The pairs of a range at a revision, in order. */
  List<KeyValue> pairs(KeyRange keys, long revision) {
    return at(revision).values().stream().filter(pair -> keys.contains(pair.key())).toList();
  }

  /** The changes of a range from one revision to another, both included, by revision and key. */
  List<Event> events(KeyRange keys, long first, long last) {
    List<Event> events = new ArrayList<>();
    states
        .subMap(first, Math.max(first, last + 1))
        .forEach((revision, after) -> {
          Map<Bytes, KeyValue> before = at(revision - 1);
          Set<Bytes> both = new TreeSet<>(before.keySet());
          both.addAll(after.keySet());
          for (Bytes key : both) {
            if (keys.contains(key) && !Objects.equals(before.get(key), after.get(key))) {
              events.add(new Event(revision, key, before.get(key), after.get(key)));
            }
          }
        });
    return events;
  }

  private Map<Bytes, KeyValue> at(long revision) {
    return Objects.requireNonNull(states.floorEntry(revision)).getValue();
  }
}
