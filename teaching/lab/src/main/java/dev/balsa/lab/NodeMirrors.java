package dev.balsa.lab;

import dev.balsa.core.Entry;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.Store;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.lab.lesson.Narrator;
import dev.balsa.lab.lesson.SingleStepBacktracking;
import dev.balsa.lab.nodefiles.ConsoleLog;
import dev.balsa.lab.nodefiles.ConsoleWording;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.nodefiles.MirrorSettings;
import dev.balsa.lab.nodefiles.Mirrors;
import dev.balsa.lab.transcript.Assignment;
import dev.balsa.lab.transcript.Recorder;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.node.NanoClock;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.Transport;
import dev.balsa.node.driver.SnapshotContent;
import dev.balsa.node.sessions.Sessions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The mirrors, the console log and the transcript of a node. They start only after the node's log
 * has been opened, so a node that fails to start modifies no file. Thread-safe.
 */
final class NodeMirrors implements MemberConfig.Observing, NodeObserver, AutoCloseable {
  private static final int READ_BYTES_MAX = 1 << 20;

  private static final RangeRequest EVERYTHING =
      RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END);

  private final Layout layout;
  private final long node;
  private final ConsoleWording wording;
  private final Assignment assignment;
  private final @Nullable Double oneStepSeconds;
  private volatile @Nullable Recorder recorder;
  private volatile @Nullable Narrator narrator;
  private volatile @Nullable SegmentedLog log;
  private volatile @Nullable ConsoleLog console;
  private volatile @Nullable Mirrors mirrors;

  /**
   * Creates the mirrors without starting them.
   *
   * @param assignment the student number and values, for the transcript
   * @param oneStepSeconds the delay after each decrement of nextIndex, or null to use conflict
   *     hints
   */
  NodeMirrors(
      Layout layout,
      long node,
      ConsoleWording wording,
      Assignment assignment,
      @Nullable Double oneStepSeconds) {
    this.assignment = assignment;
    this.oneStepSeconds = oneStepSeconds;
    this.layout = layout;
    this.node = node;
    this.wording = wording;
  }

  @Override
  public NodeObserver of(SegmentedLog log) {
    this.log = log;
    try {
      ConsoleLog opened = new ConsoleLog(wording, layout, node);
      console = opened;
      narrator = new Narrator(log.recovered().lastIndex(), layout::address, opened::info);
      mirrors =
          Mirrors.start(
              layout.mirrors(node),
              MirrorSettings.DEFAULT,
              log.recovered().hardState(),
              lastEntries(log),
              layout::address,
              opened::warn);
      return this;
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "cannot write the mirror files in " + layout.directory() + ": " + failed, failed);
    }
  }

  @Override
  public Transport between(Transport transport) {
    Double seconds = oneStepSeconds;
    return seconds == null
        ? transport
        : new SingleStepBacktracking(transport, Math.round(seconds * 1_000), NanoClock.system());
  }

  /** Returns the most recent entries, enough to fill the log mirror. */
  private static List<Entry> lastEntries(SegmentedLog log) throws IOException {
    long last = log.lastIndex();
    long next = Math.max(log.start().index() + 1, last - 2L * MirrorSettings.DEFAULT.logLinesMax());
    List<Entry> entries = new ArrayList<>();
    while (next <= last) {
      List<Entry> part = log.read(next, READ_BYTES_MAX);
      if (part.isEmpty()) {
        break;
      }
      entries.addAll(part);
      next = part.getLast().index() + 1;
    }
    return entries;
  }

  ConsoleLog console() {
    return Objects.requireNonNull(console, "not started");
  }

  Mirrors mirrors() {
    return Objects.requireNonNull(mirrors, "not started");
  }

  @Override
  public void on(NodeEvent event) {
    // Record first, so that an event precedes anything that is done on seeing it in the files.
    Recorder writing = recorder;
    if (writing != null) {
      writing.on(event);
    }
    console().on(event);
    Objects.requireNonNull(narrator, "not started").on(event);
    mirrors().on(event);
    switch (event) {
      case NodeEvent.Started _ -> startRecorder();
      case NodeEvent.Restored restored -> restored(restored.meta());
      default -> {}
    }
  }

  private void startRecorder() {
    try {
      recorder = new Recorder(layout, node, assignment, console()::warn);
    } catch (IOException failed) {
      console()
          .warn("Cannot write this node's transcript, so the run cannot be submitted: " + failed);
    }
  }

  /**
   * Reads the snapshot again to update the mirrors, because observers have no access to the state
   * machine.
   */
  private void restored(SnapshotMeta meta) {
    Store state = new Store();
    SegmentedLog opened = Objects.requireNonNull(log, "not started");
    try (SnapshotReader reader = opened.snapshots().openNewest()) {
      SnapshotContent.restore(reader.content(), new Sessions(state));
      long index = reader.meta().index();
      mirrors().restored(index, state.range(EVERYTHING).kvs());
    } catch (IOException failed) {
      console()
          .warn(
              "Cannot update the .state_machine file from the snapshot at index "
                  + meta.index()
                  + " (the store is not affected): "
                  + failed);
    }
  }

  /** Stops logging leader changes, because losing the leader during shutdown is expected. */
  void closeConsole() {
    ConsoleLog opened = console;
    if (opened != null) {
      opened.close();
    }
  }

  @Override
  public void close() {
    closeConsole();
    Mirrors started = mirrors;
    if (started != null) {
      started.close();
    }
    Recorder writing = recorder;
    if (writing != null) {
      writing.close();
    }
  }
}
