package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in the handling of full disks. */
final class MutantsOfSpace {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";

  private MutantsOfSpace() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "F1",
              "entries acknowledged although the disk was full",
              NODE + "driver/LogWriter.java",
              "        stuck = true;",
              "        acknowledge();"),
          usual(
              "F2",
              "writes to a full disk never retried",
              NODE + "driver/LogWriter.java",
              "boolean again = full && clock.nanos() >= retryAtNanos;",
              "boolean again = false;"),
          usual(
              "F3",
              "follower treats entries that it could not store as verified",
              CORE + "Follower.java",
              "request.prevLogIndex() + taken);",
              "request.prevLogIndex() + request.entries().size());"),
          usual(
              "F4",
              "member exits when its disk is full",
              NODE + "driver/LogWriter.java",
              "} catch (DiskFullException noSpace) {",
              "} catch (java.nio.file.NoSuchFileException noSpace) {"));
}
