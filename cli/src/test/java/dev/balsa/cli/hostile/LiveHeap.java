package dev.balsa.cli.hostile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** The objects that survive a full garbage collection, by the name of their class. */
record LiveHeap(Map<String, Long> bytesByClass) {
  private static final Pattern ROW = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(\\S+)");

  /** Measures another JVM, which pauses for the collection. */
  static LiveHeap of(long pid) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process process =
        new ProcessBuilder(
                jcmd, "-J-XX:TieredStopAtLevel=1", "" + pid, "GC.class_histogram", "-parallel=1")
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (!output.contains("\nTotal")) {
      throw new IOException("jcmd printed " + output.lines().limit(2).toList());
    }
    Map<String, Long> bytes = new HashMap<>();
    ROW.matcher(output)
        .results()
        // The collector fills the gaps that are not worth compacting.
        .filter(row -> !row.group(2).contains("jdk.internal.vm.Filler"))
        .forEach(row -> bytes.merge(row.group(2), Long.parseLong(row.group(1)), Long::sum));
    return new LiveHeap(bytes);
  }

  long bytes() {
    return bytesByClass.values().stream().mapToLong(each -> each).sum();
  }

  LiveHeap minus(LiveHeap earlier) {
    Map<String, Long> growth = new HashMap<>(bytesByClass);
    earlier.bytesByClass.forEach((name, bytes) -> growth.merge(name, -bytes, Long::sum));
    return new LiveHeap(growth);
  }

  LiveHeap inPackage(String prefix) {
    Map<String, Long> part = new HashMap<>(bytesByClass);
    part.keySet().removeIf(name -> !name.startsWith(prefix + "."));
    return new LiveHeap(part);
  }

  /** Returns the total and the largest classes. */
  @Override
  public String toString() {
    return bytesByClass.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(8)
        .map(each -> each.getKey() + " " + (each.getValue() >> 10))
        .collect(joining(", ", (bytes() >> 10) + " KiB (", ")"));
  }
}
