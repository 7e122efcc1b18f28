package dev.balsa.lab.page;

import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.transcript.Assignment;
import dev.balsa.log.Daemons;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Records a lab whose nodes were started manually. Each such node has one instance. The instance
 * that holds the recording's lock records all nodes, and another takes over when its process exits
 * or is killed. Thread-safe.
 */
public final class StandbyRecorder implements AutoCloseable {
  private final long node;
  private final Thread thread;
  private volatile @Nullable Observation observation;
  private volatile boolean closed;

  /**
   * Starts waiting for the lock in the background.
   *
   * @param node the node that runs in this process
   * @param assignment what the leaders write
   */
  public StandbyRecorder(Layout layout, long node, Assignment assignment) {
    this.node = node;
    this.thread =
        Thread.ofPlatform()
            .name("standby recorder")
            .daemon()
            .start(() -> record(layout, assignment));
  }

  private void record(Layout layout, Assignment assignment) {
    try {
      observation = Observation.recording(layout, assignment, null, 0);
    } catch (IOException e) {
      if (!closed) {
        System.err.println("Node " + node + " cannot write " + Recording.FILE + ": " + e);
      }
    }
  }

  /** Records that this node has stopped, and passes the recording on to another node. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    Daemons.join(thread);
    Observation active = observation;
    if (active != null) {
      active.events().stopped(node, "interrupted");
      active.close();
    }
  }
}
