package dev.balsa.lab.page;

import java.util.HashMap;
import java.util.Map;

/**
 * Assigns the small numbers by which the page and recordings refer to members. A member that is
 * added through etcd's API has a random 47-bit ID, which the page cannot use as an array index.
 * Thread-safe.
 */
final class NodeNumbers {
  /** An ID up to this value is its own number, unless another member already has that number. */
  private static final long ID_KEPT_MAX = 99;

  private final Map<Long, Long> numbers = new HashMap<>(Map.of(0L, 0L));

  /** Returns the number of a member, which never changes, or 0 for the ID 0 (no member). */
  synchronized long of(long id) {
    Long number = numbers.get(id);
    if (number == null) {
      number = id > 0 && id <= ID_KEPT_MAX ? id : 1;
      while (numbers.containsValue(number)) {
        number++;
      }
      numbers.put(id, number);
    }
    return number;
  }
}
