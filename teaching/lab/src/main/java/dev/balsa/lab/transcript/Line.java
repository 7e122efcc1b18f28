package dev.balsa.lab.transcript;

import dev.balsa.core.Configuration;
import dev.balsa.core.Event;
import dev.balsa.core.Recovered;
import dev.balsa.core.Settings;
import java.util.List;
import java.util.Objects;

/** A line of a transcript. */
public sealed interface Line {
  /**
   * A node has started.
   *
   * @param schema which version of the format the lines have
   * @param build digest of the core's classes, see {@link CoreBuild}
   * @param assignment the student's number, and the values that the leaders write
   * @param member the id of the node
   * @param configuration the first members of the cluster
   * @param settings times and bounds
   * @param seed the source of the node's random numbers
   * @param recovered the state on the disk
   * @param nanos when, on the clock of this life
   * @param origin the beginning of that clock on the clock of the machine; a busy machine notices
   *     it a little late
   * @param date when, for people: an instant of ISO 8601
   */
  record Start(
      int schema,
      String build,
      Assignment assignment,
      long member,
      Configuration configuration,
      Settings settings,
      long seed,
      Recovered recovered,
      long nanos,
      long origin,
      String date)
      implements Line {
    /** The present version of the format. */
    public static final int SCHEMA = 1;

    public Start {
      Objects.requireNonNull(assignment);
      Objects.requireNonNull(configuration);
      Objects.requireNonNull(settings);
      Objects.requireNonNull(recovered);
    }
  }

  /**
   * The core was turned once.
   *
   * @param after nanoseconds since the line before
   * @param events the events that the core got
   */
  record Turn(long after, List<Event> events) implements Line {
    public Turn {
      events = List.copyOf(events);
    }
  }

  /**
   * The node has ended its transcript. Without this line its process was killed.
   *
   * @param after nanoseconds since the line before
   * @param reason why
   */
  record End(long after, String reason) implements Line {
    /** The node was stopped. */
    public static final String STOPPED = "stopped";

    /** The file has reached its size. */
    public static final String FULL = "full";

    /** More happened than could be written down. */
    public static final String TOO_FAST = "too fast";
  }
}
