package dev.balsa.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.node.FileJob;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * A damaged change table is rebuilt from other members, whose tables differ and are damaged too.
 */
final class TableRebuildTest {
  private static final int KEYS = 60;

  private final AtomicLong ids = new AtomicLong();
  private final Member asking = member(256);
  private final Member other = member(64);

  private Member member(int blockBytes) {
    return new Member(
        new TableSettings(
            0, 1, 1, blockBytes, 500, 30_000, 64, new BlockCache(0), ids::incrementAndGet));
  }

  private static String value(int key) {
    return ("value " + key + ";").repeat(1 + key % 20);
  }

  private void fill() {
    for (int key = 0; key < KEYS; key++) {
      asking.put("k" + key, value(key));
      other.put("k" + key, value(key));
      if (key % 25 == 24) {
        other.spill(other.freeze());
      }
    }
    asking.spill(asking.freeze());
  }

  private static void damageValue(Member member, int key) {
    for (String name : member.files.list().names()) {
      byte[] bytes = member.files.bytes(name);
      int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(value(key));
      if (at >= 0) {
        bytes[at] ^= 1;
      }
    }
  }

  /** Returns false if the other member had no answer to a query. */
  private boolean rebuild(UnaryOperator<Bytes> network) {
    String name = asking.files.list().names().getFirst();
    FileJob job = Objects.requireNonNull(asking.durable.history().rebuild(name, asking.settings));
    boolean[] isAnswered = {true};
    FileJob fetching =
        new FileJob() {
          @Override
          public boolean step(NewFiles out) throws IOException {
            Bytes query = job.query();
            if (query != null) {
              Bytes part =
                  ChangeRange.answer(
                      query, other.history, other.revision, other.pairs.values(), 200);
              isAnswered[0] = part.length() > 0 && job.accept(network.apply(part));
            }
            return isAnswered[0] && job.step(out);
          }

          @Override
          public List<String> replaced() {
            return isAnswered[0] ? job.replaced() : List.of();
          }

          @Override
          public long remainingBytes() {
            return 0;
          }
        };
    asking.run(fetching);
    return isAnswered[0];
  }

  private void assertAllValues() {
    for (int key = 0; key < KEYS; key++) {
      KeyValue pair = Objects.requireNonNull(asking.pairs.get(Bytes.utf8("k" + key)));
      assertThat(asking.history.load(pair).value().utf8()).isEqualTo(value(key));
    }
    assertThat(asking.history.stream(0)).hasSize(KEYS);
  }

  @Test
  void neighboringValuesThatAreDamagedOnDifferentMembersHeal() {
    fill();
    damageValue(asking, 17);
    damageValue(other, 18);
    assertThat(rebuild(part -> part)).isTrue();
    assertAllValues();
  }

  @Test
  void anyDamagedByteHealsFromTheTablesAndTheMemoryOfAnotherMember() {
    fill();
    Random random = new Random(Seeds.FIRST);
    for (int round = 0; round < 100; round++) {
      byte[] bytes = asking.files.bytes(asking.files.list().names().getFirst());
      bytes[round == 0 ? bytes.length - 1 : random.nextInt(bytes.length)] ^= 1;
      assertThat(rebuild(part -> part)).isTrue();
      assertAllValues();
    }
  }

  @Test
  void aValueThatIsDamagedOnBothIsNotInvented() {
    fill();
    damageValue(asking, 17);
    damageValue(other, 17);
    assertThat(rebuild(part -> part)).isFalse();
  }

  @Test
  void aValueThatChangedInTransitIsRejected() {
    fill();
    damageValue(asking, 17);
    assertThat(
            rebuild(part -> {
              byte[] bytes = part.toArray();
              bytes[bytes.length - 1] ^= 1;
              return Bytes.wrap(bytes);
            }))
        .isFalse();
  }

  @Test
  void aMemberAnswersAfterALaterCompactionUntilItHasCleanedTheTable() {
    fill();
    other.put("k17", "newer");
    other.history = other.history.compacted(other.revision);
    other.spill(other.freeze());
    damageValue(asking, 17);
    assertThat(rebuild(part -> part)).isTrue();
    assertAllValues();

    other.cleaner.requestRound(other.revision);
    other.clean();
    damageValue(asking, 17);
    assertThat(rebuild(part -> part)).isFalse();
  }

  @Test
  void aMemberThatHasCleanedTheTableStillProvidesAValueThatItKept() {
    fill();
    other.put("k17", "newer");
    other.history = other.history.compacted(other.revision);
    other.spill(other.freeze());
    other.cleaner.requestRound(other.revision);
    other.clean();
    damageValue(asking, 18);
    assertThat(rebuild(part -> part)).isTrue();
    assertAllValues();
  }

  /** The weight of a change counts toward the state hash, and a compaction reduces it. */
  @Test
  void aValueFromAMemberThatHasCompactedLeavesTheHistoryUnchanged() {
    for (Member member : List.of(asking, other)) {
      member.put("k", "old");
      member.put("k", value(17));
      member.put("x", "y");
    }
    asking.spill(asking.freeze());
    other.history = other.history.compacted(other.revision);
    damageValue(asking, 17);

    assertThat(rebuild(part -> part)).isTrue();

    assertThat(asking.history.compacted(asking.revision).sizeBytes())
        .isEqualTo(other.history.sizeBytes());
  }
}
