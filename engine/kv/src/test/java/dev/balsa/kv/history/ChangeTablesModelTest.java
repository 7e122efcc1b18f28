package dev.balsa.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.kv.history.VersionScan.Version;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.MemoryFiles;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.node.FileJob;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares two members that have tiny tables with one that has none. */
class ChangeTablesModelTest {
  private static final int KEYS = 12;

  private final Member model = new Member(TableSettings.IN_MEMORY);

  static LongStream seeds() {
    return LongStream.range(0, 6);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void tablesChangeNoResult(long seed) throws IOException {
    Random random = new Random(seed);
    Member first = new Member(MemoryFiles.tinySettings(2 * seed));
    Member second = new Member(MemoryFiles.tinySettings(2 * seed + 1));
    for (int round = 0; round < 12; round++) {
      boolean isAway = random.nextInt(3) > 0;
      List<Member> members = isAway ? List.of(first) : List.of(first, second);
      for (int step = random.nextInt(20); step >= 0; step--) {
        apply(members, random);
        for (Member member : members) {
          maintain(member, members, random);
        }
        check(members.get(random.nextInt(members.size())), random);
      }
      first.spill(first.freeze());
      if (isAway) {
        // A corrupt table is left out in the same way.
        List<String> own = new ArrayList<>(second.files.list().names());
        own.removeIf(name -> random.nextInt(3) == 0);
        second.restore(first, own);
        check(second, random);
      }
      Member other = first;
      first = second;
      second = other;
    }
  }

  private void apply(List<Member> members, Random random) {
    for (int i = random.nextInt(6); i >= 0; i--) {
      Consumer<Member> command = command(random);
      command.accept(model);
      members.forEach(command);
    }
  }

  private Consumer<Member> command(Random random) {
    int kind = random.nextInt(60);
    long compacted = model.history.compactRevision();
    if (kind == 0) {
      long revision = model.revision + random.nextLong(1, 1L << 40);
      return member -> {
        member.revision = revision;
        member.history = member.history.compacted(revision);
      };
    } else if (kind < 8 && compacted < model.revision) {
      long revision = Math.max(compacted + 1, model.revision - random.nextInt(30));
      return member -> member.history = member.history.compacted(revision);
    }
    long seed = random.nextLong();
    return member -> {
      Random same = new Random(seed);
      member.revision++;
      for (int sub = 0; sub == 0 || same.nextInt(3) == 0; sub += 1 + same.nextInt(2)) {
        byte[] value = new byte[same.nextInt(same.nextBoolean() ? 8 : 300)];
        same.nextBytes(value);
        member.write(sub, key(same), same.nextInt(4) == 0 ? null : Bytes.wrap(value));
      }
    };
  }

  /** Some keys are rarely written, so that their pairs outlive many compactions. */
  private static Bytes key(Random random) {
    return Bytes.utf8("k" + random.nextInt(1 + random.nextInt(KEYS)));
  }

  private void maintain(Member member, List<Member> members, Random random) throws IOException {
    if (random.nextInt(3) == 0) {
      Member.State frozen = member.freeze();
      apply(members, random);
      if (random.nextInt(4) > 0) {
        member.spill(frozen);
      }
    }
    if (random.nextInt(8) == 0) {
      member.cleaner.requestRound(member.history.compactRevision());
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      FileJob job = member.nextJob();
      if (job != null && random.nextInt(5) == 0) {
        abandon(job, random.nextInt(10));
      } else if (job != null) {
        member.run(job);
      }
    }
  }

  private static void abandon(FileJob job, int steps) throws IOException {
    boolean more = true;
    for (int i = 0; more && i < steps; i++) {
      more = job.step(name -> OutputStream.nullOutputStream());
    }
  }

  private void check(Member member, Random random) {
    History actual = member.history;
    History expected = model.history;
    long compacted = expected.compactRevision();
    long revision = random.nextLong(compacted, model.revision + 1);
    int sub = random.nextInt(3);
    long bytes = random.nextLong(expected.sizeBytes() + 2);
    assertThat(actual.size()).isEqualTo(expected.size());
    assertThat(actual.sizeBytes()).isEqualTo(expected.sizeBytes());

    for (long left : List.of(bytes, expected.sizeBytes() - expected.sizeBytesThrough(revision))) {
      assertThat(actual.revisionThatLeaves(left)).isEqualTo(expected.revisionThatLeaves(left));
    }
    assertThat(loaded(actual, actual.from(revision, sub)))
        .isEqualTo(loaded(expected, expected.from(revision, sub)));
    assertThat(loaded(actual, actual.from(0))).isEqualTo(expected.stream(0).toList());
    assertThat(member.pairs.values().stream().map(actual::load).toList())
        .isEqualTo(List.copyOf(model.pairs.values()));

    checkVersions(
        member,
        expected.compactRevision() - random.nextInt(2),
        random.nextBoolean() ? 0 : revision,
        random.nextInt(1 << random.nextInt(14)));
  }

  private void checkVersions(Member member, long olderThrough, long replacedAfter, long markBytes) {
    VersionScan scan =
        member.history.versions(
            member.pairs.values(), olderThrough, replacedAfter, markBytes, () -> true);
    List<Version> versions =
        Stream.iterate(scan.next(), Objects::nonNull, _ -> scan.next()).toList();
    Stream<Change> older =
        Stream.concat(
                model.pairs.values().stream(),
                model.history.stream(replacedAfter + 1)
                    .map(Change::before)
                    .filter(Objects::nonNull))
            .filter(pair -> pair.modRevision() <= olderThrough)
            .sorted(Comparator.comparingLong(KeyValue::modRevision).thenComparingInt(KeyValue::sub))
            .map(pair -> new Change(pair.modRevision(), pair.sub(), pair.key(), null, pair));
    Stream<Change> later =
        model.history.stream(olderThrough + 1)
            .map(each -> new Change(each.revision(), each.sub(), each.key(), null, each.after()));
    assertThat(versions.stream().map(ChangeTablesModelTest::loaded).toList())
        .isEqualTo(Stream.concat(older, later).toList());
  }

  private static Change loaded(Version version) {
    ByteWriter value = new ByteWriter(0);
    version.value().forEachChunk(value::raw);
    KeyValue pair = version.pair();
    KeyValue after = pair == null ? null : pair.withValue(value.written());
    return new Change(version.revision(), version.sub(), version.key(), null, after);
  }

  private static List<Change> loaded(History history, ChangeCursor cursor) {
    List<Change> changes = new ArrayList<>();
    for (Change change = cursor.next(); change != null; change = cursor.next()) {
      changes.add(history.load(change, true));
    }
    assertThat(cursor.next()).isNull();
    return changes;
  }
}
