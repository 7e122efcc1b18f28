package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Mistakes in the journal that the logs of many groups share. */
final class MutantsOfJournal {
  private static final String GROUPS = "engine/groups/src/main/java/dev/balsa/groups/";

  private MutantsOfJournal() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "J1",
              "the journal acknowledges unsynced writes",
              GROUPS + "journal/Journal.java",
              """
              entries);
                  sync();\
              """,
              "entries);"),
          usual(
              "J2",
              "the journal forgets writes that no other file holds durably",
              GROUPS + "journal/Checkpoint.java",
              "file.settle();",
              ""),
          usual(
              "J3",
              "nothing is redone",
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
              "the journal begins after writes that came while the files were synced",
              GROUPS + "journal/Checkpoint.java",
              "LogId start = target;",
              "LogId start = new LogId(log.lastIndex(), Journal.TERM);"));
}
