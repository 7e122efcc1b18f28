package dev.balsa.lab.screen;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.faults.LocalCluster;
import dev.balsa.lab.script.LabCluster;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Maps keys to actions on the nodes of a lab cluster. Not thread-safe. */
public final class Controls {
  /** A one-line summary of the keys. */
  public static final String KEYS =
      " 1-9:node w:write s:start c:stop k:kill p:pause i:isolate a:all f:files q:quit";

  private final LabCluster labCluster;
  private final NodePoller pictures;
  private final Set<Long> writing = ConcurrentHashMap.newKeySet();
  private long selected = 1;
  private boolean showFiles;
  private int writes;
  private volatile String message = "";

  /** Creates the controls for a displayed cluster. */
  public Controls(LabCluster labCluster, NodePoller pictures) {
    this.labCluster = labCluster;
    this.pictures = pictures;
  }

  /** Returns the selected node. */
  public long selected() {
    return selected;
  }

  /** Returns whether files are shown instead of console logs. */
  public boolean showFiles() {
    return showFiles;
  }

  /** Returns the message that describes the result of the last action. */
  public String message() {
    return message;
  }

  /** Switches between files and console logs. */
  public void toggleFiles() {
    showFiles = !showFiles;
  }

  /** Performs the action for a key. If it fails, the error becomes the current message. */
  public void press(char key) {
    try {
      if (key >= '1' && key <= '9' && key - '0' <= labCluster.layout().size()) {
        selected = (long) key - '0';
      } else {
        act(key);
      }
    } catch (IOException notPossible) {
      message = String.valueOf(notPossible.getMessage());
    }
  }

  private void act(char key) throws IOException {
    LocalCluster cluster = labCluster.cluster();
    switch (key) {
      case 'f' -> toggleFiles();
      case 'w' -> write(selected);
      case 'a' -> {
        cluster.startAll();
        setMessage("Started all nodes.");
      }
      case 's' -> {
        cluster.start(selected);
        setMessage("Started node " + selected + ".");
      }
      case 'c' -> {
        cluster.process(selected).interrupt();
        setMessage("Stopped node " + selected + " with Ctrl-C; press s to restart it.");
      }
      case 'k' -> {
        cluster.process(selected).kill();
        setMessage("Killed node " + selected + " with kill -9; press s to restart it.");
      }
      case 'p' -> pause(cluster);
      case 'i' -> {
        pictures.toggleIsolated(selected);
        setMessage(
            "Node "
                + selected
                + (pictures.isIsolated(selected)
                    ? " is partitioned from the others; press i to reconnect it."
                    : " can reach the others again."));
      }
      default -> {}
    }
  }

  /** Writes on another thread, because a node may not respond until a later key is pressed. */
  private void write(long node) {
    if (!labCluster.cluster().isAlive(node)) {
      message = "Node " + node + " is not running; press s to start it, or select another node.";
      return;
    }
    if (!writing.add(node)) {
      message = "Node " + node + " has not answered the previous write yet.";
      return;
    }
    writes++;
    String key = labCluster.plan().assignment().ownKey();
    String value = "value" + writes;
    String request = "Write " + key + " = " + value + " through node " + node + ": ";
    message = request + "waiting for a response";
    Thread.startVirtualThread(() -> {
      Optional<ClientException> failure = labCluster.tryPut(node, key, value);
      writing.remove(node);
      message =
          request
              + failure
                  .map(e -> "not acknowledged (" + e.plainReason() + ").")
                  .orElse("committed.");
    });
  }

  private void pause(LocalCluster cluster) throws IOException {
    if (cluster.process(selected).isPaused()) {
      cluster.process(selected).resume();
      setMessage("Node " + selected + " has resumed.");
    } else {
      cluster.process(selected).pause();
      setMessage("Node " + selected + " is paused (SIGSTOP); press p to resume it.");
    }
  }

  private void setMessage(String text) {
    message = text;
    pictures.beginStep();
  }
}
