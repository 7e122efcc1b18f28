package dev.balsa.lab.replay;

import dev.balsa.core.Settings;
import dev.balsa.lab.transcript.Assignment;
import dev.balsa.lab.transcript.CoreBuild;
import dev.balsa.lab.transcript.Line;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions that a run must meet to be accepted.
 *
 * @param assignment the required student number and values
 * @param nodes the required number of nodes
 * @param build the required build of the core, or null to accept any that behaves identically
 */
public record RunConditions(Assignment assignment, int nodes, @Nullable String build) {
  /** Returns conditions that require the current build of the core. */
  public static RunConditions of(Assignment assignment, int nodes) {
    return new RunConditions(assignment, nodes, CoreBuild.digest());
  }

  /** Returns why a node's start line violates the conditions, or null if it does not. */
  @Nullable String fault(Line.Start start, long node) {
    if (start.schema() != Line.Start.SCHEMA) {
      return "the transcript has format version "
          + start.schema()
          + ", but this release reads version "
          + Line.Start.SCHEMA;
    }
    if (build != null && !build.equals(start.build())) {
      return "recorded with build "
          + start.build()
          + " of the core, but this is build "
          + build
          + "; --any-build accepts a build that behaves identically";
    }
    if (!assignment.srn().equals(start.assignment().srn())) {
      return "this is a run of '"
          + start.assignment().srn()
          + "', not of '"
          + assignment.srn()
          + "'";
    }
    if (!assignment.equals(start.assignment())) {
      return "the node was configured to write "
          + writes(start.assignment())
          + ", but the course profile requires "
          + writes(assignment)
          + "; check --course";
    }
    if (start.member() != node) {
      return "this is the transcript of node " + start.member() + ", not of node " + node;
    }
    List<Long> voters = LongStream.rangeClosed(1, nodes).boxed().toList();
    if (!start.configuration().voters().equals(voters)) {
      return "the cluster has the members " + start.configuration().voters() + ", not " + voters;
    }
    return isDefault(start.settings())
        ? null
        : "the node ran with non-default timeouts or limits: " + start.settings();
  }

  private static String writes(Assignment values) {
    return values.variable() + " = " + values.first() + " and " + values.second();
  }

  /**
   * Returns whether all settings have their defaults, ignoring those that depend on the available
   * memory.
   */
  private static boolean isDefault(Settings settings) {
    Settings standard = Settings.DEFAULT;
    return settings.equals(
        new Settings(
            standard.electionTimeoutMillis(),
            standard.heartbeatMillis(),
            standard.commandBytesMax(),
            standard.appendBytesMax(),
            settings.windowBytesMax(),
            settings.uncommittedBytesMax(),
            settings.recentBytesMax(),
            standard.readsMax()));
  }
}
