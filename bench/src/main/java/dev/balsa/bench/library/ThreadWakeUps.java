package dev.balsa.bench.library;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The wake-up and context switch counts that Linux reports for the threads of this process.
 *
 * @param wakeUps the voluntary context switches, by kind of thread
 * @param switches the context switches of all threads
 */
record ThreadWakeUps(Map<Kind, Long> wakeUps, long switches) {
  private static final Path THREADS = Path.of("/proc/self/task");
  static final boolean AVAILABLE = Files.isDirectory(THREADS);

  /** The kind of a thread, matched by its name, which Linux truncates to 15 characters. */
  enum Kind {
    CONSENSUS("balsa-.*-cons.*"),
    LOG("balsa-.*-log"),
    APPLIER("balsa-.*-appl.*"),
    NETWORK("balsa-net.*"),
    OTHERS(".*");

    private final String name;

    Kind(String name) {
      this.name = name;
    }

    private static Kind of(String thread) {
      for (Kind kind : values()) {
        if (thread.matches(kind.name)) {
          return kind;
        }
      }
      throw new IllegalStateException(thread);
    }
  }

  /** Returns the cumulative counts of all live threads. */
  static ThreadWakeUps now() throws IOException {
    Map<Kind, Long> wakeUps = new EnumMap<>(Kind.class);
    long switches = 0;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
      for (Path thread : threads) {
        List<String> status;
        try {
          status = Files.readAllLines(thread.resolve("status"));
        } catch (IOException e) {
          continue; // The thread has exited.
        }
        long voluntary = count(status, "voluntary_ctxt_switches:");
        wakeUps.merge(Kind.of(status.getFirst().substring(6)), voluntary, Long::sum);
        switches += voluntary + count(status, "nonvoluntary_ctxt_switches:");
      }
    }
    return new ThreadWakeUps(wakeUps, switches);
  }

  private static long count(List<String> status, String name) {
    for (String line : status) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.substring(name.length()).trim());
      }
    }
    throw new IllegalStateException("thread status has no field " + name);
  }

  ThreadWakeUps since(ThreadWakeUps before) {
    Map<Kind, Long> more = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      more.put(kind, wakeUps.getOrDefault(kind, 0L) - before.wakeUps.getOrDefault(kind, 0L));
    }
    return new ThreadWakeUps(more, switches - before.switches);
  }
}
