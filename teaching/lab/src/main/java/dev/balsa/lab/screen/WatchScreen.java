package dev.balsa.lab.screen;

import dev.balsa.lab.script.LabCluster;
import java.io.IOException;
import java.util.List;

/** Shows all nodes in one terminal, with keys to start and stop them and to inject faults. */
public final class WatchScreen {
  private static final String HINT = "Press a to start all nodes, or q to stop them and quit.";

  private WatchScreen() {}

  /** Shows the nodes until the user quits; the caller stops them. */
  public static void run(LabCluster labCluster) throws IOException {
    try (Terminal terminal = Terminal.open();
        NodePoller pictures = new NodePoller(labCluster)) {
      Controls controls = new Controls(labCluster, pictures);
      for (char key = 0; key != 'q'; key = terminal.key()) {
        controls.press(key);
        String advice = pictures.advice();
        String message = controls.message().isEmpty() ? HINT : controls.message();
        terminal.show(
            new ClusterScreen(
                " balsa lab watch   " + labCluster.layout().directory(),
                List.of(advice == null ? message : advice),
                pictures.latest(),
                controls.selected(),
                controls.showFiles(),
                Controls.KEYS));
      }
    }
  }
}
