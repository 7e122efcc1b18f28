package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * A transaction condition, equivalent to etcd's {@code Compare}.
 *
 * @param key the first key; not empty
 * @param rangeEnd as in {@link KeyRange#of}; every key in the range must satisfy the condition
 * @param relation the required relation between the stored field and the operand
 * @param target the field to compare. For a missing key, numeric fields are 0 and value comparisons
 *     fail
 * @param number the operand for numeric targets
 * @param value the operand if the target is the value
 */
public record Compare(
    Bytes key, Bytes rangeEnd, Relation relation, Target target, long number, Bytes value) {
  /** The comparison operators. The order of the constants is part of the command format. */
  public enum Relation {
    /** Equal. */
    EQUAL,
    /** The stored value is greater. */
    GREATER,
    /** The stored value is less. */
    LESS,
    /** Not equal. */
    NOT_EQUAL;

    public boolean holds(int order) {
      return switch (this) {
        case EQUAL -> order == 0;
        case GREATER -> order > 0;
        case LESS -> order < 0;
        case NOT_EQUAL -> order != 0;
      };
    }
  }

  /** The field to compare. The order of the constants is part of the command format. */
  public enum Target {
    /** The version. */
    VERSION,
    /** The create revision. */
    CREATE,
    /** The revision of the latest write. */
    MOD,
    /** The value, in unsigned lexicographic order. */
    VALUE,
    /** The lease. */
    LEASE
  }

  /** Returns a condition on a numeric field of one key. */
  public static Compare of(Bytes key, Target target, Relation relation, long number) {
    return new Compare(key, Bytes.EMPTY, relation, target, number, Bytes.EMPTY);
  }

  /** Returns a condition on the value of one key. */
  public static Compare ofValue(Bytes key, Relation relation, Bytes value) {
    return new Compare(key, Bytes.EMPTY, relation, Target.VALUE, 0, value);
  }

  /** Returns a condition that the key does not exist. */
  public static Compare absent(Bytes key) {
    return of(key, Target.VERSION, Relation.EQUAL, 0);
  }

  /** Returns a condition that the key was last modified at the given revision. */
  public static Compare unchanged(Bytes key, long modRevision) {
    return of(key, Target.MOD, Relation.EQUAL, modRevision);
  }

  public boolean holds(KeyValue pair) {
    return relation.holds(
        switch (target) {
          case VERSION -> Long.compare(pair.version(), number);
          case CREATE -> Long.compare(pair.createRevision(), number);
          case MOD -> Long.compare(pair.modRevision(), number);
          case VALUE -> pair.compareValueTo(value);
          case LEASE -> Long.compare(pair.lease(), number);
        });
  }

  public KeyRange keys() {
    return KeyRange.of(key, rangeEnd);
  }
}
