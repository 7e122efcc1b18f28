package dev.balsa.lab.nodefiles;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.server.events.CommandText;
import dev.balsa.server.events.PythonJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The JSON object in the {@code .state_machine} mirror. Keys are in creation order, and each value
 * is rendered once. Guarded by the owner's lock.
 */
final class StateFields {
  private final int bytesMax;
  private final Map<Bytes, byte[]> fields = new LinkedHashMap<>();
  private final List<Bytes> created = new ArrayList<>();
  private final Map<Bytes, Long> leases = new HashMap<>();
  private int bytes;

  /**
   * Creates an empty object.
   *
   * @param bytesMax the size above which the oldest keys are omitted; all nodes omit the same keys
   *     because they apply the same commands
   */
  StateFields(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Sets a key to a value given as JSON text. */
  void put(Bytes key, String json) {
    String field = PythonJson.quote(CommandText.key(key)) + ": " + json;
    byte[] text = field.getBytes(StandardCharsets.UTF_8);
    byte[] before = fields.put(key, text);
    if (before == null) {
      created.add(key);
    }
    bytes += text.length - (before == null ? 0 : before.length);
    while (bytes > bytesMax && fields.size() > 1) {
      remove(fields.keySet().iterator().next());
    }
  }

  /** Records the lease of a key in the mirror; 0 means no lease. */
  void attach(Bytes key, long lease) {
    if (lease != 0 && fields.containsKey(key)) {
      leases.put(key, lease);
    } else {
      leases.remove(key);
    }
  }

  /** Removes the keys of leases that have expired or were revoked. */
  void removeLeases(List<Long> ids) {
    if (!ids.isEmpty()) {
      Set<Long> ended = Set.copyOf(ids);
      removeIf(key -> ended.contains(leases.getOrDefault(key, 0L)));
    }
  }

  /**
   * Completes a command. The keys that it created are sorted, because a snapshot does not record
   * their relative creation order.
   */
  void endCommand() {
    if (created.size() > 1) {
      created.sort(null);
      for (Bytes key : created) {
        byte[] text = fields.remove(key);
        if (text != null) {
          fields.put(key, text);
        }
      }
    }
    created.clear();
  }

  /** Replaces the content with the given pairs, in creation order. */
  void replace(List<KeyValue> pairs) {
    fields.clear();
    leases.clear();
    bytes = 0;
    pairs.stream()
        .sorted(Comparator.comparingLong(KeyValue::createRevision).thenComparing(KeyValue::key))
        .forEach(pair -> put(pair.key(), CommandText.value(pair.value())));
    pairs.forEach(pair -> attach(pair.key(), pair.lease()));
    created.clear();
  }

  void removeIf(Predicate<Bytes> test) {
    Iterator<Map.Entry<Bytes, byte[]>> all = fields.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Bytes, byte[]> field = all.next();
      if (test.test(field.getKey())) {
        bytes -= field.getValue().length;
        leases.remove(field.getKey());
        all.remove();
      }
    }
  }

  void remove(Bytes key) {
    leases.remove(key);
    byte[] before = fields.remove(key);
    if (before != null) {
      bytes -= before.length;
    }
  }

  ByteBuffer content() {
    ByteBuffer content = ByteBuffer.allocate(bytes + 2 * fields.size() + 4);
    content.put((byte) '{');
    boolean first = true;
    for (byte[] field : fields.values()) {
      if (!first) {
        content.put((byte) ',').put((byte) ' ');
      }
      first = false;
      content.put(field);
    }
    return content.put((byte) '}').put((byte) '\n').flip();
  }
}
