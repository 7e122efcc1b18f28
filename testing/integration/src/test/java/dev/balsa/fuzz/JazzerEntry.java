package dev.balsa.fuzz;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The class that Jazzer calls. It continues after a failure, and adds the shortest input for each
 * place that fails to the corpus.
 */
public final class JazzerEntry {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Map<String, byte[]> FINDINGS = new TreeMap<>();

  private static Corpus corpus;
  private static FuzzTarget target;
  private static boolean records;

  private JazzerEntry() {}

  public static void fuzzerInitialize() throws Exception {
    corpus = Corpus.read(System.getProperty("balsa.fuzz"));
    target = corpus.target();
    records = System.getProperty("balsa.fuzz.mode").equals("fuzz");
    // The first input instruments most classes, which on a busy machine would count as a hang.
    fuzzerTestOneInput(target.seeds().getFirst());
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    try {
      run(target, input);
    } catch (Throwable failure) {
      if (records) {
        addFinding(input, failure);
      }
    }
  }

  /** Runs an input under the target's allocation limit, and returns whether it was accepted. */
  static boolean run(FuzzTarget fuzzed, byte[] input) throws Exception {
    long allocated = 0;
    // The first run of a path also loads and initializes classes.
    for (int attempt = 0; attempt < 2; attempt++) {
      long before = THREADS.getCurrentThreadAllocatedBytes();
      boolean accepted = fuzzed.run(input.clone());
      allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
      if (allocated <= fuzzed.allocationBytesMax()) {
        return accepted;
      }
    }
    throw new AssertionError(input.length + " bytes of input allocated " + allocated + " bytes");
  }

  private static void addFinding(byte[] input, Throwable failure) throws IOException {
    String place =
        Arrays.stream(failure.getStackTrace())
            .filter(frame -> frame.getClassName().startsWith("dev.balsa."))
            .filter(frame -> !frame.getClassName().endsWith(".Check"))
            .limit(2)
            .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
            .collect(Collectors.joining(", ", failure.getClass().getSimpleName() + " at ", ""));
    byte[] known = FINDINGS.get(place);
    if (known == null) {
      System.err.println("\nFAIL " + place);
      failure.printStackTrace();
    } else if (known.length <= input.length) {
      return;
    }
    FINDINGS.put(place, input);
    Corpus extended = corpus;
    for (var finding : FINDINGS.entrySet()) {
      extended = extended.withFinding(finding.getValue(), finding.getKey());
    }
    extended.write();
  }
}
