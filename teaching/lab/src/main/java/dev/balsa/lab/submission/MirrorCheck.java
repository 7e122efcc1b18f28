package dev.balsa.lab.submission;

import dev.balsa.core.Entry;
import dev.balsa.lab.mirror.ExpectedFiles;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.replay.NodeEnd;
import dev.balsa.lab.replay.Replay;
import dev.balsa.lab.transcript.InconsistencyException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compares the nodes' mirror files with their transcripts. */
final class MirrorCheck {
  private final SubmissionFiles material;
  private final Layout layout;

  MirrorCheck(SubmissionFiles material, Layout layout) {
    this.material = material;
    this.layout = layout;
  }

  /**
   * Checks the files of all nodes.
   *
   * @throws InconsistencyException if a line differs
   */
  void check(Replay replay) throws IOException, InconsistencyException {
    for (NodeEnd end : replay.ends()) {
      @Nullable InconsistencyException misfit = null;
      for (NodeEnd.DiskState held : end.diskStates()) {
        misfit = findInconsistency(end, held, replay.committed(end.committedIndex()));
        if (misfit == null) {
          break;
        }
      }
      if (misfit != null) {
        throw misfit;
      }
    }
  }

  private @Nullable InconsistencyException findInconsistency(
      NodeEnd end, NodeEnd.DiskState held, List<Entry> committed)
      throws IOException, InconsistencyException {
    ExpectedFiles expected;
    try {
      expected = ExpectedFiles.of(held.hardState(), held.entries(), committed, layout::address);
    } catch (RuntimeException foreign) {
      throw new InconsistencyException(
          name(layout.transcript(end.node())),
          0,
          "the log contains an invalid command: " + foreign.getMessage());
    }
    List<InconsistencyException> found = new ArrayList<>();
    compare(layout.mirrors(end.node()).log(), expected.log(), end, found);
    compare(layout.mirrors(end.node()).storage(), expected.storage(), end, found);
    compare(layout.mirrors(end.node()).state(), expected.state(), end, found);
    return found.isEmpty() ? null : found.getFirst();
  }

  private static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  private void compare(
      Path path, String expected, NodeEnd end, List<InconsistencyException> misfits)
      throws IOException, InconsistencyException {
    String text = material.text(name(path));
    if (text.equals(expected)) {
      return;
    }
    List<String> found = text.lines().toList();
    List<String> wanted = expected.lines().toList();
    int line = 0;
    while (line < Math.min(found.size(), wanted.size())
        && found.get(line).equals(wanted.get(line))) {
      line++;
    }
    String hint =
        end.killed()
            ? ". Node "
                + end.node()
                + " was killed, so its files may be out of date: restart the nodes, wait for a"
                + " leader, and stop them with Ctrl-C"
            : "";
    misfits.add(
        new InconsistencyException(
            name(path),
            line + 1,
            "found "
                + quoted(found, line)
                + ", but the transcript implies "
                + quoted(wanted, line)
                + hint));
  }

  private static String quoted(List<String> lines, int line) {
    return line < lines.size() ? Printable.of(lines.get(line), 80) : "nothing";
  }
}
