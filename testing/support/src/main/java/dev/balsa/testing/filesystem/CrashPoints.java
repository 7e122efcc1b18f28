package dev.balsa.testing.filesystem;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Effort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Interrupts a command before each write or sync with a kill, a power failure, an I/O error and a
 * full disk. Afterward, its result must be complete, or repeating the command must complete it. A
 * result must survive a power failure once the command has returned or a member has used it.
 */
public final class CrashPoints {
  /** The quick tier checks only some steps. */
  private static final int STRIDE = Effort.choose(23, 1, 1);

  /** Uses the files under a root directory. */
  public interface Action {
    /** Runs the action. */
    void run(Path root) throws IOException;
  }

  /** Examines a copy of the files, which it may change. */
  public interface Inspection {
    /** Returns the state of the result, or throws if the files are in an illegal state. */
    Result of(Path root) throws IOException;
  }

  /** The legal states of a command's result. */
  public enum Result {
    /** The command must be repeated. */
    ABSENT,
    /** The result is complete. */
    COMPLETE,
    /** The result is complete, and the inspection has started a member on it. */
    IN_USE
  }

  private record Point(String step, boolean needsSpace, MemoryVolume volume) {}

  private final Action command;
  private final Inspection inspection;
  private final Set<SortedMap<String, ByteBuffer>> seen = new HashSet<>();

  private CrashPoints(Action command, Inspection inspection) {
    this.command = command;
    this.inspection = inspection;
  }

  /**
   * Checks a command, which must take the same steps in every run.
   *
   * @param preparation creates the initial files, which are then durable
   */
  public static void check(Action preparation, Action command, Inspection inspection)
      throws IOException {
    MemoryVolume initial = new MemoryVolume();
    preparation.run(initial.root());
    new CrashPoints(command, inspection).check(initial.keeping(all -> true, false));
  }

  private void check(MemoryVolume initial) throws IOException {
    assertThat(inspection.of(initial.copy().root())).isEqualTo(Result.ABSENT);
    List<Point> points = new ArrayList<>();
    MemoryVolume volume = initial.copy();
    volume.listen((step, needsSpace) -> points.add(new Point(step, needsSpace, volume.copy())));
    command.run(volume.root());
    for (MemoryVolume outcome : volume.afterPowerFailures()) {
      explain("a power failure after the command", outcome, root -> requireResult(outcome));
    }
    for (int number = 0; number < points.size(); number += STRIDE) {
      Point point = points.get(number);
      String step = " at step " + number + " (" + point.step + ")";
      for (MemoryVolume outcome : point.volume.afterPowerFailures()) {
        if (seen.add(files(outcome.root()))) {
          explain("a power failure" + step, outcome, root -> complete(outcome));
        }
      }
      explain("a kill" + step, point.volume, root -> complete(point.volume));
      fail(initial.copy(), number, false, "an I/O error" + step);
      if (point.needsSpace) {
        fail(initial.copy(), number, true, "a full disk" + step);
      }
    }
    System.out.println(points.size() + " steps, " + seen.size() + " states after power failures");
  }

  /** Fails one step and, if the disk is full, every later step that needs space. */
  private void fail(MemoryVolume volume, int number, boolean isFull, String fault)
      throws IOException {
    String reason = isFull ? "No space left on device" : "Input/output error";
    int[] steps = {0};
    volume.listen((step, needsSpace) -> {
      if (steps[0]++ == number || (isFull && needsSpace && steps[0] > number)) {
        throw new FileSystemException(step, null, reason);
      }
    });
    try {
      command.run(volume.root());
    } catch (IOException | RuntimeException e) {
      assertThat(e).as(fault).hasStackTraceContaining(reason);
      volume.listen((step, needsSpace) -> {});
      explain(fault, volume, root -> complete(volume));
      return;
    }
    explain(fault + " that the command survived", volume, root -> requireDurable(volume));
  }

  private void complete(MemoryVolume volume) throws IOException {
    MemoryVolume memoryVolume = volume.copy();
    Result result = inspection.of(memoryVolume.root());
    if (result == Result.ABSENT) {
      command.run(volume.root());
      requireDurable(volume);
    } else if (result == Result.IN_USE) {
      requireDurable(memoryVolume);
    }
  }

  private void requireDurable(MemoryVolume volume) throws IOException {
    requireResult(volume.keeping(none -> false, false));
  }

  private void requireResult(MemoryVolume volume) throws IOException {
    assertThat(inspection.of(volume.root())).as("the durable result").isNotEqualTo(Result.ABSENT);
  }

  private static void explain(String fault, MemoryVolume volume, Action check) throws IOException {
    MemoryVolume before = volume.copy();
    try {
      check.run(volume.root());
    } catch (IOException | RuntimeException | AssertionError e) {
      throw new AssertionError(fault + " left " + files(before.root()).keySet() + ": " + e, e);
    }
  }

  /** Returns the contents under a directory by relative path. A directory's path ends in "/". */
  public static SortedMap<String, ByteBuffer> files(Path directory) throws IOException {
    SortedMap<String, ByteBuffer> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.skip(1).toList()) {
        boolean isFile = Files.isRegularFile(path);
        files.put(
            directory.relativize(path) + (isFile ? "" : "/"),
            ByteBuffer.wrap(isFile ? Files.readAllBytes(path) : new byte[0]));
      }
    }
    return files;
  }
}
