package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Mistakes in the journal that the logs of many groups share. */
final class MutantsOfJournal {
  private static final String LOG = "engine/log/src/main/java/dev/balsa/log/";

  private MutantsOfJournal() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "J1",
              "the journal acknowledges unsynced writes",
              LOG + "journal/Journal.java",
              """
              entries);
                  sync();\
              """,
              "entries);"),
          usual(
              "J2",
              "the journal forgets writes that no other file holds durably",
              LOG + "journal/Checkpoint.java",
              "file.settle();",
              ""),
          usual(
              "J3",
              "nothing is redone",
              LOG + "journal/JournalReplay.java",
              "file.write(record.position(), record.buffer());",
              ""),
          usual(
              "J4",
              "replayed writes are not synced",
              LOG + "journal/JournalReplay.java",
              """
              for (Disk.File file : files.values()) {
                      file.sync();
                    }\
              """,
              ""),
          usual(
              "J5",
              "the journal begins after writes that came while the files were synced",
              LOG + "journal/Checkpoint.java",
              "LogId start = target;",
              "LogId start = new LogId(log.lastIndex(), Journal.TERM);"));
}
