package dev.balsa.lab.grading;

import dev.balsa.lab.page.BuiltPage;
import dev.balsa.lab.submission.ChallengeReplay;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replays solutions on the weakened core in {@code challenges.jar}. The jar is built with the page
 * when the first link needs it, and gets an isolated class loader. Thread-safe.
 */
public final class ChallengeJar implements ChallengeReplay {
  /** The launcher sets this to the path of the jar. */
  private static final String FILE_PROPERTY = "balsa.challenges";

  private static final String ENTRY_POINT = "dev.balsa.page.challenge.LinkReplay";

  private @Nullable BiFunction<String, String, List<String>> entryPoint;
  private @Nullable String failure;

  @Override
  public synchronized Result replay(String link, String studentNumber) {
    if (entryPoint == null && failure == null) {
      try {
        entryPoint = load();
      } catch (IOException | ReflectiveOperationException failed) {
        failure = failed instanceof IOException ? failed.getMessage() : failed.toString();
      } catch (InterruptedException timeout) {
        Thread.currentThread().interrupt();
        failure = "Building the page took too long. Run ./balsa doctor first.";
      }
    }
    if (entryPoint == null) {
      return new Result("", false, "not replayed. " + failure);
    }
    List<String> verdict = entryPoint.apply(link, studentNumber);
    return new Result(
        verdict.getFirst(),
        verdict.getLast().isEmpty(),
        verdict.getLast(),
        verdict.subList(1, verdict.size() - 1));
  }

  /** Returns why links could not be replayed, if there were any and the jar was unavailable. */
  public synchronized Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  @SuppressWarnings("unchecked") // The entry point declares these type arguments.
  private static BiFunction<String, String, List<String>> load()
      throws IOException, InterruptedException, ReflectiveOperationException {
    String file = System.getProperty(FILE_PROPERTY);
    if (file == null) {
      throw new IOException("This jar has no challenges. Run the command through ./balsa.");
    }
    BuiltPage.read(ProcessBuilder.Redirect.INHERIT);
    ClassLoader loader = new URLClassLoader(new URL[] {Path.of(file).toUri().toURL()}, null);
    return (BiFunction<String, String, List<String>>)
        loader.loadClass(ENTRY_POINT).getConstructor().newInstance();
  }
}
