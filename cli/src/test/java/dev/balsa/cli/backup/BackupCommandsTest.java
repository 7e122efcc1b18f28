package dev.balsa.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Machine;
import dev.balsa.cli.Fixture;
import dev.balsa.cli.Run;
import dev.balsa.cli.server.InProcessMember;
import dev.balsa.internal.backup.Backups;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.server.ExitCode;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class BackupCommandsTest {
  @TempDir Path directory;

  /** A state machine that is not available to the command line. */
  public static final class Sum implements Machine<Long, Long, Long> {
    private long sum;

    @Override
    public Long apply(Long command) {
      sum += command;
      return sum;
    }

    @Override
    public Long save() {
      return sum;
    }

    @Override
    public void load(Long saved) {
      sum = saved;
    }
  }

  private String path(String name) {
    return directory.resolve(name).toString();
  }

  private static String done(String... line) {
    Run run = Run.of(line);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  private static void rejected(ExitCode code, String reason, String... line) {
    Run run = Run.of(line);
    assertThat(run.err()).contains(reason);
    assertThat(run.code()).isEqualTo(code.number());
  }

  @Test
  @SystemTest
  void restoresApplicationStateMachineAsLargerCluster() throws Exception {
    List<String> at = Ports.reserve(3).stream().map(port -> "127.0.0.1:" + port).toList();
    long revision;
    try (EmbeddedMember former =
        MemberConfig.at(at.get(0))
            .settings(InProcessMember.SETTINGS)
            .machine(Sum::new)
            .directory(directory.resolve("data"))
            .start(1)) {
      former.machine(Sum.class).apply(1L);
      former.raftNode().takeSnapshot().get();
      former.machine(Sum.class).apply(10L);
      former.map("names", String.class).put("k", "saved");
      revision = former.store().revision();
      done("backup", path("backup"), "--data-dir", path("data"));
      former.machine(Sum.class).apply(100L);
    }
    MemberConfig cluster =
        MemberConfig.at(at.get(1), at.get(2)).settings(InProcessMember.SETTINGS).machine(Sum::new);
    String members = "--members=1=" + at.get(1) + ",2=" + at.get(2);
    assertThat(done("restore", path("backup"), "--data-dir", path("1"), "--id=1", members))
        .contains("Its cluster is named 'balsa'");
    Backups.restore(directory.resolve("backup"), cluster.directory(directory.resolve("2")), 2);
    try (EmbeddedMember one = cluster.directory(directory.resolve("1")).start(1);
        EmbeddedMember two = cluster.directory(directory.resolve("2")).start(2)) {
      assertThat(one.machine(Sum.class).apply(1000L)).isEqualTo(1011);
      assertThat(two.map("names", String.class).get("k")).isEqualTo("saved");
      assertThat(two.store().view().compactRevision()).isGreaterThan(revision + 1_000_000_000);
    }
  }

  @Test
  @SystemTest
  void restoreAddsAnExplicitAmountToTheRevision() throws Exception {
    MemberConfig cluster =
        MemberConfig.at("127.0.0.1:" + Ports.reserve()).settings(InProcessMember.SETTINGS);
    long revision;
    try (EmbeddedMember former = cluster.directory(directory.resolve("data")).start(1)) {
      former.map("names", String.class).put("k", "saved");
      revision = former.store().revision();
      done("backup", path("backup"), "--data-dir", path("data"));
    }
    String target = "--data-dir=" + path("new");
    String members = "--members=1=" + cluster.member(1).address();
    rejected(
        ExitCode.USAGE, "must be from 1", "restore", path("backup"), target, "--bump-revision=0");
    long bump = RestoreRequest.REVISION_BUMP_MAX;
    Run ahead =
        Run.of("restore", path("backup"), target, "--id=1", members, "--bump-revision=" + bump);
    assertThat(ahead.out()).contains("will start at revision " + (bump + 1) + " or higher");
    assertThat(ahead.err()).contains("is ahead of this machine's clock");
    try (EmbeddedMember restored = cluster.directory(directory.resolve("new")).start(1)) {
      assertThat(restored.map("names", String.class).get("k")).isEqualTo("saved");
      assertThat(restored.store().view().compactRevision()).isEqualTo(revision + bump);
    }

    Path manifest = directory.resolve("backup/backup.properties");
    Files.writeString(manifest, Files.readString(manifest).replace("time=2", "time=3"));
    Run behind = Run.of("restore", path("backup"), "--data-dir", path("other"), "--json");
    assertThat(behind.err()).contains("is behind the time of the backup");
    assertThat(JsonMapper.shared().readTree(behind.out()).get("startRevisionMin").asLong())
        .isGreaterThan(revision);
  }

  @Test
  @SystemTest
  void everySourceStartsAtItsRevisionPlusTheOffset() throws IOException {
    String offset = "--revision-offset=1000";
    try (Fixture member = Fixture.start(directory.resolve("data"))) {
      member.run("put", "k", "at revision 2");
      String address = "127.0.0.1:" + member.ports.get(1);
      done("backup", path("backup"), "--data-dir", path("data"));
      done("snapshot", "save", path("file"), "--endpoints=" + address);
      assertThat(Run.of("import", "--from", address, offset, "--data-dir", path("live")).err())
          .contains("watchers can miss writes");
    }
    assertThat(done("restore", path("backup"), offset, "--data-dir", path("restored")))
        .contains("will start at the backup's revision plus 1000,");
    assertThat(done("restore", path("backup"), "--salvage", offset, "--data-dir", path("salvaged")))
        .contains("will start at revision 1002 ");
    assertThat(done("restore", path("backup"), "--revision-offset=0", "--data-dir", path("kept")))
        .contains("will start at the backup's revision plus 0,");
    assertThat(done("import", path("file"), offset, "--data-dir", path("imported")))
        .contains("will start at revision 1002 ");
    for (String name : List.of("live", "restored", "salvaged", "kept", "imported")) {
      try (Fixture member = Fixture.start(directory.resolve(name))) {
        member.run("put", "k", "new");
        JsonNode pair = JsonMapper.shared().readTree(member.run("get", "k", "--json").out());
        assertThat(pair.get("modRevision").asLong())
            .as(name)
            .isEqualTo(name.equals("kept") ? 3 : 1003);
      }
    }
  }

  @Test
  @SystemTest
  void importPrintsTheSizeThatCountsTowardTheQuota() throws Exception {
    try (Fixture member = Fixture.start(directory.resolve("data"))) {
      member.run("put", "k", "only in the history");
      member.run("put", "k", "current");
      done("snapshot", "save", path("file"), "--endpoints=127.0.0.1:" + member.ports.get(1));
    }
    for (String offset : List.of("0", "1000")) {
      MemberConfig cluster =
          MemberConfig.at("127.0.0.1:" + Ports.reserve()).settings(InProcessMember.SETTINGS);
      String out =
          done(
              "import",
              path("file"),
              "--revision-offset=" + offset,
              "--data-dir=" + path(offset),
              "--id=1",
              "--members=1=" + cluster.member(1).address());
      try (EmbeddedMember imported = cluster.directory(directory.resolve(offset)).start(1)) {
        assertThat(imported.value("absent", String.class).get()).isNull();
        assertThat(out).contains("uses " + imported.store().view().sizeBytes() + " bytes");
      }
    }
  }

  @Test
  @SystemTest
  void restoreUndoesWriteAndImportBumpsRevision() throws IOException {
    long last;
    try (Fixture member = Fixture.start(directory.resolve("data"))) {
      member.run("put", "k", "right");
      member.run("put", "k", "wrong");
      last =
          JsonMapper.shared()
              .readTree(done("backup", path("backup"), "--data-dir", path("data"), "--json"))
              .get("lastIndex")
              .asLong();
      assertThat(
              done(
                  "import",
                  "--from",
                  "http://127.0.0.1:" + member.ports.get(1),
                  "--data-dir",
                  path("imported")))
          .contains("1 key and 0 leases at revision 3");
    }
    done(
        "restore",
        path("backup"),
        "--data-dir",
        path("restored"),
        "--to-index",
        Long.toString(last - 1));
    try (Fixture restored = Fixture.start(directory.resolve("restored"));
        Fixture imported = Fixture.start(directory.resolve("imported"))) {
      assertThat(restored.run("get", "k").out()).isEqualTo("right\n");
      assertThat(imported.run("get", "k").out()).isEqualTo("wrong\n");
      imported.run("put", "k", "new");
      JsonNode pair = JsonMapper.shared().readTree(imported.run("get", "k", "--json").out());
      assertThat(pair.get("modRevision").asLong()).isGreaterThan(1_000_000_000);
    }
  }

  @Test
  @SystemTest
  void backupRecoveryAndExportIncludeTables() throws IOException {
    try (Fixture member = Fixture.start(directory.resolve("data"), "--store-memory-bytes=0")) {
      member.run("put", "a", "in a table");
      assertThat(member.run("snapshot").code()).isZero();
      Await.until(
          "the snapshot",
          () -> LogScanner.of(member.directory.resolve("member")).files().sizeBytes() > 0);
      member.run("put", "b", "later");
      done("backup", path("backup"), "--data-dir", path("data"));
      assertThat(LogScanner.of(directory.resolve("backup")).files().sizeBytes()).isPositive();
      done("import", "--from=127.0.0.1:" + member.ports.get(1), "--data-dir", path("imported"));
    }
    done("log", "verify", path("backup"));
    done("restore", path("backup"), "--data-dir", path("restored"));
    String cluster =
        "--cluster=" + done("recover", "--data-dir", path("data")).split("[ ,]", -1)[4];
    done("recover", "--id=1", cluster, "--as=recovered", "--yes", "--data-dir", path("data"));
    try (Fixture restored = Fixture.start(directory.resolve("restored"));
        Fixture imported = Fixture.start(directory.resolve("imported"));
        Fixture recovered = Fixture.start(directory.resolve("data"))) {
      for (Fixture each : List.of(restored, imported, recovered)) {
        assertThat(each.run("get", "a").out()).isEqualTo("in a table\n");
        assertThat(each.run("get", "b").out()).isEqualTo("later\n");
      }
    }
  }

  @Test
  @SystemTest
  void savedSnapshotReplacesOldestAndIsRestoredOnce() throws IOException {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    String oldest = "snapshot-20010101T000000Z.db";
    // The new snapshot must survive even if the clock was wrong for the others.
    List<String> future = List.of("snapshot-29990101T000000Z.db", "snapshot-29990102T000000Z.db");
    for (String name : List.of(oldest, oldest + ".1.part", future.get(0), future.get(1), "a.db")) {
      Files.createFile(backups.resolve(name));
    }
    String nowhere = "--endpoints=127.0.0.1:" + Ports.reserve();
    assertThat(Run.of("snapshot", "save", path("backups"), "--keep=1", nowhere).code())
        .isEqualTo(ExitCode.UNAVAILABLE.number());
    assertThat(backups.toFile().list()).hasSize(5);
    Path file;
    try (Fixture member = Fixture.start(directory.resolve("data"))) {
      member.run("put", "k", "saved");
      String at = "--endpoints=127.0.0.1:" + member.ports.get(1);
      Run saved = Run.client("snapshot", "save", path("backups"), "--keep=2", "--json", at);
      file = Path.of(JsonMapper.shared().readTree(saved.out()).get("file").asString());
    }
    assertThat(backups.toFile().list())
        .containsExactlyInAnyOrder(file.getFileName().toString(), future.get(1), "a.db");
    String[] restore = {"restore", file.toString(), "--data-dir", path("new"), "--skip-existing"};
    assertThat(done(restore)).startsWith("Restored 1 key as of");
    assertThat(done(restore)).startsWith("Skipped");
    try (Fixture restored = Fixture.start(directory.resolve("new"))) {
      assertThat(restored.run("get", "k").out()).isEqualTo("saved\n");
    }
  }

  @Test
  @SystemTest
  void snapshotOfClusterThatHasLostItsDataReplacesNoGoodOne() throws IOException {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    Path good = backups.resolve("snapshot-20010101T000000Z.db");
    Path replaceable = backups.resolve("snapshot-20010102T000000Z.db");
    try (Fixture member = Fixture.start(directory.resolve("data"))) {
      String at = "--endpoints=127.0.0.1:" + member.ports.get(1);
      Run.client("snapshot", "save", replaceable.toString(), at);
      member.run("put", "k", "saved");
      Run.client("snapshot", "save", good.toString(), at);
    }
    assertThat(replaceable).exists();
    try (Fixture empty = Fixture.start(directory.resolve("empty"))) {
      String at = "--endpoints=127.0.0.1:" + empty.ports.get(1);
      assertThat(Run.client("snapshot", "save", path("backups"), "--keep=1", at).out())
          .contains("Kept " + good);
    }
    assertThat(backups.toFile().list()).hasSize(2);
    assertThat(replaceable).doesNotExist();
  }

  @Test
  void snapshotSaveRejectsAmbiguousArguments() {
    rejected(ExitCode.USAGE, "add --keep", "snapshot", "save", path(""));
    rejected(ExitCode.USAGE, "existing directory", "snapshot", "save", path("a"), "--keep=1");
    rejected(ExitCode.USAGE, "at least 1", "snapshot", "save", path(""), "--keep=0");
    rejected(ExitCode.USAGE, "does not exist", "snapshot", "save", path("a/b"), "--endpoints=h:1");
    rejected(ExitCode.USAGE, "must follow", "snapshot", "--endpoints=h:1", "save", path("a"));
  }

  @Test
  @FaultsTest
  void importAndRestoreWarnOfExceededLimits() throws IOException {
    try (Fixture member = Fixture.start(directory.resolve("data"))) {
      member.run("put", "k".repeat(70_000), "v");
      done("snapshot", "save", path("file"), "--endpoints=127.0.0.1:" + member.ports.get(1));
    }
    assertThat(Run.of("import", path("file"), "--data-dir", path("server")).err())
        .doesNotContain("Warning");
    for (String command : List.of("import", "restore")) {
      Run embedded =
          Run.of(
              command,
              path("file"),
              "--data-dir",
              path(command),
              "--id=1",
              "--members=1=127.0.0.1:1");
      assertThat(embedded.code()).isZero();
      assertThat(embedded.err()).contains("longest key is 70000, above the limit of 65536");
    }
  }

  @Test
  void badInputHasAClearErrorAndLeavesNoDirectory() throws IOException {
    String text = Files.writeString(directory.resolve("text"), "no snapshot").toString();
    String target = "--data-dir=" + path("new");
    rejected(ExitCode.CORRUPT, "not an etcd snapshot", "import", text, target);
    rejected(ExitCode.CORRUPT, "not an etcd snapshot", "restore", text, target);
    rejected(ExitCode.CORRUPT, "not a backup", "restore", path(""), target);
    rejected(
        ExitCode.USAGE,
        "No such file or directory: " + path("absent"),
        "import",
        path("absent"),
        target);
    Files.createDirectories(directory.resolve("used/member/snap"));
    rejected(ExitCode.USAGE, "new or empty directory", "import", text, "--data-dir", path("used"));
    rejected(ExitCode.USAGE, "--follow requires --from", "import", text, "--follow", target);
    rejected(ExitCode.USAGE, "requires --idle", "import", "--from=h:1", "--follow", target);
    String keep = "--revision-offset=0";
    rejected(ExitCode.USAGE, "stopped etcd", "import", "--from=h:1", keep, target);
    rejected(ExitCode.USAGE, "above 0", "restore", path(""), "--salvage", keep, target);
    rejected(ExitCode.USAGE, "above 0", "restore", path(""), "--to-index=1", keep, target);
    rejected(ExitCode.USAGE, "either", "restore", text, "--bump-revision=1", keep, target);
    for (long amount : List.of(-1L, RestoreRequest.REVISION_BUMP_MAX + 1, Long.MAX_VALUE)) {
      for (String command : List.of("import", "restore")) {
        rejected(
            ExitCode.USAGE, "must be from 0", command, text, "--revision-offset=" + amount, target);
      }
    }
    rejected(ExitCode.USAGE, "--id and --members", "restore", text, "--id", "1", target);
    rejected(ExitCode.USAGE, "no log found", "backup", path("new"), "--data-dir", path(""));
    rejected(
        ExitCode.UNAVAILABLE,
        "is not responding",
        "import",
        "--from",
        "127.0.0.1:" + Ports.reserve(),
        target);
    assertThat(directory.resolve("new")).doesNotExist();
  }
}
