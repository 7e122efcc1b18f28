package dev.balsa.internal.barrier;

import dev.balsa.core.Bytes;
import dev.balsa.internal.holds.KeyCache;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The content of a barrier's state key: the number of parties, followed by {@code ROUND:REVISION}
 * for the last round and for each earlier one whose parties have not all deleted their keys.
 *
 * @param rounds maps the create revision of each round's last party to the round
 */
record BarrierState(KeyValue pair, int parties, NavigableMap<Long, Long> rounds) {
  static Bytes key(Bytes prefix) {
    return Bytes.utf8(prefix.utf8() + "state");
  }

  /** Returns the conditions that a stored state starts with exactly this number of parties. */
  static List<Compare> has(Bytes prefix, int parties) {
    String number = Integer.toString(parties);
    int last = number.length() - 1;
    // '~' sorts after every digit, and '!' between a space and the digits.
    String below = number.substring(0, last) + (char) (number.charAt(last) - 1) + "~";
    return List.of(
        Compare.ofValue(key(prefix), Compare.Relation.GREATER, Bytes.utf8(below)),
        Compare.ofValue(key(prefix), Compare.Relation.LESS, Bytes.utf8(number + "!")));
  }

  static BarrierState of(KeyValue pair) {
    String[] fields = pair.value().utf8().split("[ :]", -1);
    NavigableMap<Long, Long> rounds = new TreeMap<>();
    for (int i = 1; i + 1 < fields.length; i += 2) {
      rounds.put(KeyCache.number(fields[i + 1], 0), KeyCache.number(fields[i], 0));
    }
    return new BarrierState(
        pair, Math.clamp(KeyCache.number(fields[0], 1), 1, Integer.MAX_VALUE), rounds);
  }

  /** Returns whether a party arrived before the barrier was deleted and created again. */
  boolean isNewerThan(long partyRevision) {
    return pair.createRevision() > partyRevision;
  }

  /** Returns the round in which a party has passed, or 0 if it has not. */
  long roundOf(long partyRevision) {
    Map.Entry<Long, Long> round = rounds.ceilingEntry(partyRevision);
    return round == null || isNewerThan(partyRevision) ? 0 : round.getValue();
  }

  /** Returns the value after one more round, omitting earlier rounds that no party needs. */
  Bytes next(long lastPartyRevision, Set<Long> neededRounds) {
    StringBuilder value = new StringBuilder().append(parties);
    rounds.forEach((revision, round) -> {
      if (neededRounds.contains(round)) {
        value.append(' ').append(round).append(':').append(revision);
      }
    });
    long next = rounds.isEmpty() ? 1 : rounds.lastEntry().getValue() + 1;
    return Bytes.utf8(value + " " + next + ":" + lastPartyRevision);
  }
}
