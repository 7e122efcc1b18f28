package dev.balsa.lab.screen;

import dev.balsa.faults.ChildProcess;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.script.LabCluster;
import dev.balsa.log.Daemons;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Polls the state of all nodes of a lab cluster several times per second on a dedicated thread.
 * Thread-safe.
 */
public final class NodePoller implements AutoCloseable {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(120);
  private static final long VIEW_MILLIS = 300;

  private final LabCluster labCluster;
  private final FlappingDetector flapping = new FlappingDetector();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final Thread thread;
  private volatile List<NodeDisplay> latest = List.of();
  private volatile List<NodeDisplay> beforeStep = List.of();
  private volatile @Nullable String advice;

  /** Starts polling. */
  public NodePoller(LabCluster labCluster) throws IOException {
    this.labCluster = labCluster;
    this.latest = poll();
    this.thread = Thread.ofPlatform().name("pictures").daemon().start(this::run);
  }

  private void run() {
    while (!stopping.get()) {
      try {
        latest = poll();
        advice = flapping.advice(System.nanoTime());
      } catch (IOException unreadable) {
        advice = "Cannot read the lab directory: " + unreadable;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private List<NodeDisplay> poll() throws IOException {
    Layout layout = labCluster.layout();
    List<NodeDisplay> pictures = new ArrayList<>();
    long term = 0;
    for (long node : layout.nodes()) {
      NodeView view = view(node);
      term = Math.max(term, view == null ? 0 : view.term());
      pictures.add(
          new NodeDisplay(
              node,
              layout.address(node),
              processState(node),
              view,
              NodeFiles.read(layout, node),
              oldLines(node)));
    }
    flapping.see(System.nanoTime(), term);
    return pictures;
  }

  private int oldLines(long node) {
    return beforeStep.isEmpty() ? 0 : beforeStep.get((int) node - 1).files().consoleLines().size();
  }

  private @Nullable NodeView view(long node) {
    Optional<ChildProcess> process = labCluster.cluster().lastProcess(node);
    if (process.isEmpty() || !process.get().isAlive() || process.get().isPaused()) {
      return null;
    }
    try {
      return NodeView.request(
          labCluster.cluster().client(node), node, Duration.ofMillis(VIEW_MILLIS));
    } catch (IOException silent) {
      return null;
    }
  }

  private String processState(long node) {
    Optional<ChildProcess> process = labCluster.cluster().lastProcess(node);
    if (process.isEmpty()) {
      return "not started";
    }
    if (!process.get().isAlive()) {
      return NodeDisplay.STOPPED + ", exit code " + process.get().exitCode();
    }
    String state =
        process.get().isPaused() ? "paused" : isIsolated(node) ? "running, isolated" : "running";
    return state + ", pid " + process.get().pid();
  }

  /** Returns the result of the latest poll. */
  public List<NodeDisplay> latest() {
    return latest;
  }

  /** Returns advice if the leader changes too often, or null otherwise. */
  public @Nullable String advice() {
    return advice;
  }

  /** Returns whether a node is partitioned from the others. */
  public boolean isIsolated(long node) {
    return !labCluster.cluster().partitionedFrom(node).isEmpty();
  }

  /** Isolates a node, or reconnects it if it is isolated. */
  public void toggleIsolated(long node) throws IOException {
    if (isIsolated(node)) {
      labCluster.cluster().partition(node, Set.of());
    } else {
      labCluster.cluster().isolate(node);
    }
  }

  /**
   * Notes that the user deliberately changes the cluster. Only later console lines count as new,
   * and only later elections as flapping.
   */
  public void beginStep() {
    beforeStep = latest;
    flapping.forget();
  }

  @Override
  public void close() {
    stopping.set(true);
    LockSupport.unpark(thread);
    Daemons.join(thread);
  }
}
