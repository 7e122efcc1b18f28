package dev.balsa.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.node.FileJob;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A damaged change table is rebuilt from other members, whose tables differ and are damaged too.
 */
final class TableRebuildTest {
  private static final int KEYS = 60;

  private final AtomicLong ids = new AtomicLong();
  private final Member asking = member(256, 64);
  private final Member other = member(64, 64);

  private Member member(int blockBytes, int tablesMax) {
    return new Member(
        new TableSettings(
            0, 1, 1, blockBytes, 500, 30_000, tablesMax, new BlockCache(0), ids::incrementAndGet));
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
    return rebuild(asking, asking.files.list().names().getFirst(), other, network);
  }

  private static boolean rebuild(
      Member asking, String name, Member other, UnaryOperator<Bytes> network) {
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

  /**
   * Members with different compaction revisions join tables and rebuild them from each other. A
   * rebuild never loses a needed version, and always succeeds unless a table has been cleaned.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @FaultsTest
  void joinedAndRebuiltTablesServeOtherRebuilds(boolean cleans) {
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + 40; seed++) {
      Random random = new Random(seed);
      List<Member> members =
          new ArrayList<>(List.of(member(64, 2), member(128, 3), member(256, 1)));
      for (int change = 0; change < 30; change++) {
        String key = "k" + random.nextInt(6);
        for (Member member : members) {
          member.put(key, value(change));
          if (random.nextInt(4) == 0) {
            member.spill(member.freeze());
          }
        }
      }
      for (Member member : members) {
        member.spill(member.freeze());
        member.history = member.history.compacted(random.nextLong(1, member.revision));
        member.spill(member.freeze());
      }
      for (int step = 0; step < 20; step++) {
        Collections.shuffle(members, random);
        Member member = members.getFirst();
        if (random.nextInt(4) == 0) {
          member.cleaner.requestRound(
              cleans && random.nextBoolean() ? member.history.compactRevision() : 0);
          member.clean();
        }
        List<Object> needed = neededVersions(member);
        List<String> names = member.files.list().names();
        String name = names.get(random.nextInt(names.size()));
        byte[] bytes = member.files.bytes(name);
        int offset =
            bytes.length
                - 1
                - random.nextInt(random.nextBoolean() ? 100 : bytes.length) % bytes.length;
        bytes[offset] ^= 1;
        if (!rebuild(member, name, members.getLast(), part -> part)) {
          assertThat(cleans).as("a rebuild may fail with seed %d", seed).isTrue();
          bytes[offset] ^= 1;
        }
        assertThat(neededVersions(member)).as("seed %d", seed).isEqualTo(needed);
      }
    }
  }

  @Test
  void aJoinAcrossADroppedTableDoesNotClaimItsVersions() {
    Member cleaning = member(64, 1);
    for (String key : List.of("a", "replaced", "replaced", "b")) {
      asking.put(key, "value");
      cleaning.put(key, "value");
      cleaning.spill(cleaning.freeze());
    }
    asking.spill(asking.freeze());
    cleaning.history = cleaning.history.compacted(cleaning.revision);
    cleaning.spill(cleaning.freeze());
    cleaning.cleaner.requestRound(cleaning.revision);
    cleaning.clean();
    String name = asking.files.list().names().getFirst();
    Arrays.fill(asking.files.bytes(name), (byte) 0);

    assertThat(rebuild(asking, name, cleaning, part -> part)).isFalse();
  }

  private static List<Object> neededVersions(Member member) {
    List<Object> versions = new ArrayList<>();
    member.pairs.values().forEach(pair -> versions.add(member.history.load(pair)));
    member.history.stream(0).forEach(change -> versions.add(member.history.load(change, true)));
    return versions;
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
