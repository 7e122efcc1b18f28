package dev.balsa.node.snapshots;

import static dev.balsa.node.snapshots.SnapshotMember.meta;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Event;
import dev.balsa.log.snapshots.SnapshotFiles;
import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.log.statefiles.FileDrafts;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.ListedFile;
import dev.balsa.log.statefiles.StateFiles;
import dev.balsa.node.Counter;
import dev.balsa.node.FileBackedState;
import dev.balsa.node.FileJob;
import dev.balsa.node.PeerMessage.SnapshotChunk;
import dev.balsa.node.PeerMessage.SnapshotChunkResponse;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.TestClock;
import dev.balsa.node.agents.Observers;
import dev.balsa.node.agents.SnapshotterMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the transfer of state files between manually stepped members. */
class FileTransferTest {
  private static final int CHUNK = 1024;
  private static final int FILE = 10 * CHUNK + 7;
  private static final SnapshotLimits LIMITS = new SnapshotLimits(1024, 0, CHUNK, 4, 100, 1000);
  private static final long LEADER = 1;
  private static final long FOLLOWER = 2;
  private static final long OTHER = 3;

  @TempDir Path directory;

  private final TestClock clock = new TestClock();
  private final Map<Long, SnapshotMember> members = new TreeMap<>();
  private UnaryOperator<SnapshotChunk> wire = UnaryOperator.identity();
  private final Observers observers = Observers.of();
  private SnapshotLimits limits = LIMITS;
  private long fileBytesSent;

  /** Takes an own file in place of an offered one whose name starts with the same letter. */
  private static final class ByFirstLetter implements FileBackedState {
    @Override
    public List<String> choose(List<String> own, List<String> offered) {
      return offered.stream()
          .map(name ->
              own.stream().filter(each -> each.charAt(0) == name.charAt(0)).findAny().orElse(name))
          .toList();
    }

    @Override
    public void open(StateFiles files) {}

    @Override
    public void use(StateFiles files, FileJob job) {}

    @Override
    public Need need() {
      return Need.NOTHING;
    }

    @Override
    public @Nullable FileJob spill() {
      return null;
    }

    @Override
    public @Nullable FileJob maintenance(List<FileJob> running) {
      return null;
    }
  }

  @BeforeEach
  void open() throws IOException {
    start(LEADER, null);
    start(FOLLOWER, new ByFirstLetter());
  }

  @AfterEach
  void close() throws IOException {
    for (SnapshotMember member : members.values()) {
      member.close();
    }
  }

  private void start(long id, @Nullable FileBackedState state) throws IOException {
    if (members.containsKey(id)) {
      member(id).close();
    }
    members.put(id, SnapshotMember.open(home(id), limits, observers, clock, null, state));
  }

  private Path home(long id) {
    return directory.resolve("member-" + id);
  }

  private SnapshotMember member(long id) {
    return Objects.requireNonNull(members.get(id));
  }

  private SnapshotFiles files(long id) {
    return member(id).log().snapshots().files();
  }

  private static byte[] content(String name) {
    byte[] content = new byte[name.contains("empty") ? 0 : name.contains("small") ? 10 : FILE];
    new Random(name.hashCode()).nextBytes(content);
    return content;
  }

  private void take(long id, long index, String... names) throws IOException {
    List<String> wanted = List.of(names);
    FileList before = files(id).list();
    try (FileDrafts drafts = files(id).directory().newFiles()) {
      for (String name : wanted) {
        if (!before.names().contains(name)) {
          drafts.create(name).write(content(name));
        }
      }
      List<String> dropped = before.names().stream().filter(n -> !wanted.contains(n)).toList();
      FileList list = before.replace(dropped, drafts.finish());
      try (SnapshotWriter writer = member(id).log().snapshots().create(meta(index), false, list)) {
        writer.write(content("stream"));
        writer.commit();
      }
    }
  }

  private void begin(long from) {
    member(from).events();
    member(from).hand(new SnapshotterMessage.Send(FOLLOWER));
  }

  /** Runs a transfer until it ends, and returns whether the snapshot arrived. */
  private boolean finish(long from) {
    while (true) {
      while (deliver(from)) {}
      for (Event event : member(from).events()) {
        if (event instanceof Event.SnapshotSent sent) {
          return sent.arrived();
        }
      }
      clock.advanceMillis(LIMITS.sending().resendMillis());
      members.values().forEach(SnapshotMember::turn);
    }
  }

  private boolean send(long from) {
    begin(from);
    return finish(from);
  }

  /** Starts a transfer, and delivers chunks until the given number of file bytes have arrived. */
  private void sendPart(long from, long bytes) {
    begin(from);
    while (fileBytesSent < bytes) {
      assertThat(deliver(from)).isTrue();
    }
  }

  private void disconnect(long from) {
    member(from).hand(new SnapshotterMessage.Lost(FOLLOWER));
    member(from).transport().taken();
  }

  private boolean deliver(long from) {
    List<?> chunks = member(from).transport().taken();
    for (Object sent : chunks) {
      SnapshotChunk chunk = wire.apply((SnapshotChunk) ((RecordingTransport.Sent) sent).message());
      if (chunk.position() >= chunk.sizes().filesPosition()) {
        fileBytesSent += chunk.bytes().length();
      }
      member(FOLLOWER).hand(new SnapshotterMessage.Chunk(from, chunk));
    }
    for (Object sent : member(FOLLOWER).transport().taken()) {
      var response = (SnapshotChunkResponse) ((RecordingTransport.Sent) sent).message();
      member(from).hand(new SnapshotterMessage.Response(FOLLOWER, response));
    }
    return !chunks.isEmpty();
  }

  private void assertFollowerHas(long index, String... names) throws IOException {
    start(FOLLOWER, null);
    assertThat(member(FOLLOWER).log().snapshots().newest()).isEqualTo(meta(index));
    assertThat(member(FOLLOWER).content()).isEqualTo(content("stream"));
    assertThat(files(FOLLOWER).list().names()).containsExactlyInAnyOrder(names);
    for (String name : names) {
      assertThat(path(FOLLOWER, name)).hasBinaryContent(content(name));
    }
    try (Stream<Path> all = Files.list(home(FOLLOWER))) {
      assertThat(all.map(file -> file.getFileName().toString()))
          .noneMatch(name -> name.contains("incoming"))
          .filteredOn(ListedFile::isStateFile)
          .hasSize(names.length);
    }
  }

  private Path path(long id, String name) {
    return home(id).resolve(ListedFile.fileName(name));
  }

  private void deleteUnused(long id) throws IOException {
    while (files(id).directory().deleteUnused(clock.nanos(), 0)) {}
  }

  @Test
  void fetchesOnlyChosenFilesThatItLacks() throws IOException {
    take(FOLLOWER, 3, "a", "c-own", "x");
    take(LEADER, 5, "a", "b", "c", "d", "empty");
    assertThat(send(LEADER)).isTrue();
    assertThat(fileBytesSent).isEqualTo(2 * FILE);
    assertFollowerHas(5, "a", "b", "c-own", "d", "empty");
  }

  @Test
  void memberWithoutStateTakesAllOfferedFilesInMoreRangesThanOneResponseHolds() throws IOException {
    start(FOLLOWER, null);
    String[] names = new String[2 * SnapshotChunkResponse.WANTED_MAX + 4];
    List<String> own = new ArrayList<>();
    IntStream.range(0, names.length).forEach(i -> names[i] = "small-" + (100 + i));
    IntStream.range(0, names.length / 2).forEach(i -> own.add(names[2 * i]));
    take(FOLLOWER, 3, own.toArray(String[]::new));
    take(LEADER, 5, names);
    assertThat(send(LEADER)).isTrue();
    assertThat(fileBytesSent).isEqualTo(10L * names.length / 2);
    assertFollowerHas(5, names);
  }

  @Test
  void partialFileSurvivesChangeOfSnapshot() throws IOException {
    take(LEADER, 5, "b", "c");
    sendPart(LEADER, FILE + 1);
    disconnect(LEADER);
    take(LEADER, 7, "a", "b", "c");
    assertThat(send(LEADER)).isTrue();
    assertThat(fileBytesSent).isEqualTo(3 * FILE);
    assertFollowerHas(7, "a", "b", "c");
  }

  @Test
  void arrivedFilesSurviveRestartAndChangeOfSender() throws IOException {
    take(LEADER, 5, "a", "b", "c");
    sendPart(LEADER, 2 * FILE + 1);
    start(FOLLOWER, new ByFirstLetter());
    deleteUnused(FOLLOWER);
    start(OTHER, null);
    take(OTHER, 7, "a-other", "b-other", "c-other");
    fileBytesSent = 0;
    assertThat(send(OTHER)).isTrue();
    assertThat(fileBytesSent).isEqualTo(FILE);
    assertFollowerHas(7, "a", "b", "c-other");
  }

  @Test
  void filesOfNewerSnapshotAreUsedOnlyIfOffered() throws IOException {
    take(LEADER, 7, "a", "b", "c");
    sendPart(LEADER, 2 * FILE + 1);
    start(OTHER, null);
    take(OTHER, 5, "a", "b-other");
    fileBytesSent = 0;
    assertThat(send(OTHER)).isTrue();
    assertThat(fileBytesSent).isEqualTo(FILE);
    assertFollowerHas(5, "a", "b-other");
  }

  @Test
  void releasesArrivedFilesAfterCatchingUpFromLog() throws IOException {
    take(LEADER, 5, "a", "b");
    sendPart(LEADER, FILE + 1);
    take(FOLLOWER, 7, "x");
    clock.advanceMillis(LIMITS.sending().stallMillis());
    member(FOLLOWER).turn();
    deleteUnused(FOLLOWER);
    assertThat(files(FOLLOWER).directory().hasUnlisted()).isFalse();
    assertThat(path(FOLLOWER, "a")).doesNotExist();
  }

  @Test
  void newerSnapshotOfAnotherMemberDoesNotInterruptTransfer() throws IOException {
    take(LEADER, 5, "a", "b");
    start(OTHER, null);
    take(OTHER, 7, "x");
    sendPart(LEADER, 1);
    begin(OTHER);
    while (deliver(OTHER)) {}
    assertThat(finish(LEADER)).isTrue();
    assertFollowerHas(5, "a", "b");
  }

  @Test
  void bothSidesKeepFilesThatTheyReplaceDuringTransfer() throws IOException {
    take(FOLLOWER, 3, "a-own");
    take(LEADER, 5, "a", "b", "c");
    sendPart(LEADER, 1);
    take(FOLLOWER, 4, "x");
    take(LEADER, 7, "y");
    deleteUnused(FOLLOWER);
    deleteUnused(LEADER);
    assertThat(finish(LEADER)).isTrue();
    assertFollowerHas(5, "a-own", "b", "c");
  }

  @Test
  void senderReleasesFilesWhenReceiverMakesNoProgress() throws IOException {
    take(LEADER, 5, "a", "b");
    sendPart(LEADER, 1);
    take(LEADER, 7, "y");
    clock.advanceMillis(LIMITS.sending().stallMillis());
    member(LEADER).turn();
    deleteUnused(LEADER);
    assertThat(path(LEADER, "b")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    // Two replaced files, and a few entries.
    "true, 20000, 7, a y z, true",
    "true, 21000, 7, a y z, false",
    "false, 0, 7, a y z, false",
    // Only entries.
    "true, 0, 7, a b c, true",
    // Nothing, because the snapshot is still the latest.
    "true, 0, 5, a b c, false"
  })
  void senderThatIsLowOnSpaceAbortsTransferThatRetainsTooMuch(
      boolean isLow, long retainedBytesMax, long index, String files, boolean aborts)
      throws IOException {
    var space = new SnapshotLimits.Space(isLow ? 1L << 50 : 1, CHUNK, retainedBytesMax, 10);
    limits = LIMITS.withLog(CHUNK, 0).withSpace(space);
    start(LEADER, null);
    take(LEADER, 5, "a", "b", "c");
    sendPart(LEADER, FILE + 1);
    String[] names = files.split(" ", -1);
    if (index > 5) {
      take(LEADER, index, names);
    }
    clock.advanceMillis(space.freeCheckMillis());
    member(LEADER).turn();
    deleteUnused(LEADER);
    assertThat(observers.count(Counter.SNAPSHOT_TRANSFERS_ABORTED)).isEqualTo(aborts ? 1 : 0);
    assertThat(Files.exists(path(LEADER, "b"))).isEqualTo(!aborts || files.contains("b"));
    assertThat(finish(LEADER)).isEqualTo(!aborts);
    if (aborts) {
      fileBytesSent = 0;
      assertThat(send(LEADER)).isTrue();
      assertThat(fileBytesSent).as("the first file is kept").isLessThanOrEqualTo(2 * FILE);
      assertFollowerHas(index, names);
    }
  }

  @Test
  void senderReportsItsCorruptFile() throws IOException {
    take(LEADER, 5, "a", "b");
    byte[] corrupt = content("b");
    corrupt[5] ^= 1;
    Files.write(path(LEADER, "b"), corrupt);
    assertThat(send(LEADER)).isFalse();
    assertThat(files(LEADER).directory().corruptFiles())
        .extracting(CorruptFileException::name)
        .containsExactly("b");
    assertThat(path(FOLLOWER, "b")).doesNotExist();
  }

  @Test
  void fetchesFileAgainThatWasCorruptedInTransit() throws IOException {
    take(LEADER, 5, "a", "b");
    wire =
        chunk -> {
          byte[] bytes = chunk.bytes().toArray();
          if (chunk.position() + bytes.length == chunk.sizes().totalBytes()) {
            bytes[bytes.length - 1] ^= 1;
          }
          return new SnapshotChunk(
              chunk.term(), chunk.meta(), chunk.sizes(), chunk.position(), Bytes.wrap(bytes));
        };
    assertThat(send(LEADER)).isFalse();
    assertThat(path(FOLLOWER, "b")).doesNotExist();
    wire = UnaryOperator.identity();
    fileBytesSent = 0;
    assertThat(send(LEADER)).isTrue();
    assertThat(fileBytesSent).isEqualTo(FILE);
    assertFollowerHas(5, "a", "b");
  }

  @Test
  void snapshotOfSameEntryReplacesCorruptFile() throws IOException {
    take(LEADER, 5, "a", "b");
    take(FOLLOWER, 5, "a", "b");
    Files.write(path(FOLLOWER, "b"), content("c"));
    files(FOLLOWER).directory().report("b", "a test changed it");
    assertThat(send(LEADER)).isTrue();
    assertThat(fileBytesSent).isEqualTo(FILE);
    assertThat(files(FOLLOWER).isCorrupt()).isFalse();
    assertFollowerHas(5, "a", "b");
  }
}
