package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in the journal that the logs of multiple groups share. */
final class MutantsOfJournal {
  private static final String GROUPS = "engine/groups/src/main/java/dev/balsa/groups/";

  private MutantsOfJournal() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "J1",
              "journal acknowledges unsynced writes",
              GROUPS + "journal/Journal.java",
              """
              entries);
                  sync();\
              """,
              "entries);"),
          usual(
              "J2",
              "journal discards writes that are not durable elsewhere",
              GROUPS + "journal/Checkpoint.java",
              "file.syncDirectly();",
              ""),
          usual(
              "J3",
              "journal is not replayed",
              GROUPS + "journal/JournalReplay.java",
              "file.write(record.position(), record.buffer());",
              ""),
          usual(
              "J4",
              "replayed writes are not synced",
              GROUPS + "journal/JournalReplay.java",
              """
              for (Disk.File file : files.values()) {
                      file.sync();
                    }\
              """,
              ""),
          usual(
              "J5",
              "checkpoint discards writes that arrived during the sync",
              GROUPS + "journal/Checkpoint.java",
              "LogId start = target;",
              "LogId start = new LogId(log.lastIndex(), Journal.TERM);"),
          usual(
              "J6",
              "header of a new segment is durable only in the journal",
              GROUPS + "journal/JournaledFile.java",
              "hasUnsyncedHeader |= position == 0;",
              ""));
}
