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
   * The start of a node.
   *
   * @param schema the format version
   * @param build the digest of the core's classes; see {@link CoreBuild}
   * @param assignment the student number and the values that the leaders write
   * @param member the node's ID
   * @param configuration the initial members of the cluster
   * @param settings the core's timeouts and limits
   * @param seed the seed of the node's random number generator
   * @param recovered the state recovered from disk
   * @param nanos the start time on this incarnation's clock
   * @param origin the zero point of that clock on the machine's clock; slightly late on a busy
   *     machine
   * @param date the start time as an ISO 8601 instant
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
    /** The current format version. */
    public static final int SCHEMA = 1;

    public Start {
      Objects.requireNonNull(assignment);
      Objects.requireNonNull(configuration);
      Objects.requireNonNull(settings);
      Objects.requireNonNull(recovered);
    }
  }

  /**
   * One turn of the core.
   *
   * @param after the nanoseconds since the previous line
   * @param events the events passed to the core
   */
  record Turn(long after, List<Event> events) implements Line {
    public Turn {
      events = List.copyOf(events);
    }
  }

  /**
   * The end of an incarnation's transcript. This line is missing if the process was killed.
   *
   * @param after the nanoseconds since the previous line
   * @param reason why the transcript ends
   */
  record End(long after, String reason) implements Line {
    /** The node was stopped. */
    public static final String STOPPED = "stopped";

    /** The file reached its size limit. */
    public static final String FULL = "full";

    /** Events arrived faster than they could be written. */
    public static final String TOO_FAST = "too fast";
  }
}
