package dev.balsa.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.cli.Run;
import dev.balsa.cli.backup.BackupCommandsTest.Sum;
import dev.balsa.cli.server.InProcessMember;
import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.StoreMemory;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.node.Build;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@SystemTest
class SalvageTest {
  @TempDir Path directory;

  private final MemberConfig cluster =
      MemberConfig.at("127.0.0.1:" + Ports.reserve())
          .settings(InProcessMember.SETTINGS.withMemory(new StoreMemory(0, 1 << 20, 1 << 20)))
          .machine(Sum::new);
  private long revision;

  @BeforeEach
  void backUp() throws Exception {
    try (EmbeddedMember former = cluster.directory(directory.resolve("data")).start(1)) {
      var names = former.map("names", String.class);
      former.machine(Sum.class).apply(1L);
      names.put("kept", "intact");
      names.put("lost", "outdated");
      names.put("lost", "DAMAGED" + "x".repeat(5000));
      long index = former.raftNode().takeSnapshot().get();
      Await.until("a snapshot", () -> former.raftNode().status().snapshotIndex() >= index);
      former.machine(Sum.class).apply(10L);
      former.backUp(directory.resolve("earlier"));
      names.put("recent", "FIRST" + "x".repeat(5000));
      names.put("kept", "SECOND");
      former.machine(Sum.class).apply(100L);
      revision = former.store().revision();
      former.backUp(directory.resolve("backup"));
      assertThat(salvage("backup", "--json").err()).contains("--force");
    }
  }

  private Run salvage(String source, String... flags) {
    List<String> line = new ArrayList<>(List.of("restore", directory.resolve(source).toString()));
    line.addAll(List.of("--salvage", "--data-dir=" + directory.resolve("new"), "--id=1"));
    line.add("--members=1=" + cluster.member(1).address());
    line.addAll(List.of(flags));
    return Run.of(line.toArray(String[]::new));
  }

  private Run salvageWithoutAuthentication(String source, String flag) {
    Run refused = salvage(source, flag);
    assertThat(refused.code()).as(refused.out()).isEqualTo(2);
    assertThat(refused.err()).contains("--allow-no-auth");
    assertThat(directory.resolve("new")).doesNotExist();
    return salvage(source, flag, "--allow-no-auth");
  }

  private static void enableAuthentication(EmbeddedMember member) throws Exception {
    propose(member, new AuthRequest.UserAdd("root", Bytes.EMPTY, true));
    propose(member, new AuthRequest.UserGrantRole("root", "root"));
    propose(member, new AuthRequest.Enable());
  }

  private static void propose(EmbeddedMember member, Request request) throws Exception {
    member.raftNode().propose(Commands.encode(request, StoreLimits.DEFAULT)).get();
  }

  @Test
  void needsNoConsentIfAuthenticationSurvives() throws Exception {
    try (EmbeddedMember former = cluster.directory(directory.resolve("data")).start(1)) {
      enableAuthentication(former);
      former.map("names", String.class).put("kept", "THIRD");
      former.backUp(directory.resolve("later"));
    }
    damage("later", ".segment", "THIRD");
    assertThat(salvage("later", "--force").out())
        .startsWith("The salvage is UNVERIFIED")
        .doesNotContain("AUTHENTICATION");
    try (EmbeddedMember restored = cluster.directory(directory.resolve("new")).start(1)) {
      assertThat(restored.map("names", String.class).get("kept")).isEqualTo("SECOND");
      assertThat(restored.store().view().auth().enabled()).isTrue();
    }
  }

  @Test
  void verifiedSalvageThatStopsBeforeAuthenticationIsEnabledNeedsConsent() throws Exception {
    try (EmbeddedMember former = cluster.directory(directory.resolve("data")).start(1)) {
      Bytes key = Bytes.utf8("large");
      propose(former, PutRequest.of(key, Bytes.utf8("THIRD" + "x".repeat(5000))));
      long index = former.raftNode().takeSnapshot().get();
      Await.until("a snapshot", () -> former.raftNode().status().snapshotIndex() >= index);
      propose(former, new PutRequest(key, Bytes.EMPTY, 0, false, /* ignoreValue= */ true, false));
      enableAuthentication(former);
      former.backUp(directory.resolve("later"));
    }
    damage("later", ".state", "THIRD");
    assertThat(salvageWithoutAuthentication("later", "--force").out())
        .startsWith("The salvage is verified, but INCOMPLETE")
        .contains("AUTHENTICATION IS DISABLED", "were not applied");
  }

  private static JsonNode json(Run run) {
    assertThat(run.code()).as(run.err()).isIn(0, 17);
    JsonNode result = JsonMapper.shared().readTree(run.out());
    assertThat(result.get("complete").asBoolean()).isEqualTo(run.code() == 0);
    return result;
  }

  private static String key(JsonNode base64) {
    return Bytes.wrap(Base64.getDecoder().decode(base64.asString())).utf8();
  }

  private void damage(String source, String suffix, String text) throws IOException {
    int damaged = 0;
    for (String name : FileDisk.at(directory.resolve(source)).list()) {
      Path file = directory.resolve(source).resolve(name);
      if (name.contains(suffix)) {
        byte[] bytes = Files.readAllBytes(file);
        int at = new String(bytes, ISO_8859_1).indexOf(text);
        if (at >= 0) {
          bytes[at] ^= 1;
          Files.write(file, bytes);
          damaged++;
        }
      }
    }
    assertThat(damaged).isPositive();
  }

  @Test
  void losesOnlyTheKeyWhoseValueIsDamaged() throws IOException {
    damage("data", ".state", "DAMAGED");
    JsonNode result = json(salvage("data", "--json"));
    assertThat(result.get("complete").asBoolean()).isFalse();
    assertThat(result.get("verified").asBoolean()).isTrue();
    assertThat(result.get("lostRanges")).isEmpty();
    assertThat(result.get("lostKeys")).hasSize(1);
    assertThat(key(result.get("lostKeys").get(0))).contains("lost");
    try (EmbeddedMember restored = cluster.directory(directory.resolve("new")).start(1)) {
      assertThat(restored.machine(Sum.class).apply(1000L)).isEqualTo(1111);
      var names = restored.map("names", String.class);
      assertThat(names.get("lost")).isNull();
      assertThat(names.get("kept")).isEqualTo("SECOND");
      assertThat(names.get("recent")).startsWith("FIRST");
      assertThat(restored.store().view().compactRevision()).isGreaterThan(revision + 1_000_000_000);
    }
  }

  @Test
  void stopsAtCorruptEntryAndSaysSo() throws IOException {
    damage("backup", ".segment", "FIRST");
    assertThat(salvageWithoutAuthentication("backup", "--force").out())
        .startsWith("The salvage is UNVERIFIED, because the log is damaged")
        .contains("Any key may be missing");
    assertThat(directory.resolve("new/salvage-report.txt"))
        .content()
        .startsWith("The salvage is UNVERIFIED");
    try (EmbeddedMember restored = cluster.directory(directory.resolve("new")).start(1)) {
      assertThat(restored.machine(Sum.class).apply(1000L)).isEqualTo(1011);
      var names = restored.map("names", String.class);
      assertThat(names.get("lost")).startsWith("DAMAGED");
      assertThat(names.get("kept")).isEqualTo("intact");
      assertThat(names.get("recent")).isNull();
    }
  }

  @Test
  void losesNothingWithTheKeyTables() throws IOException {
    for (String name : FileDisk.at(directory.resolve("backup")).list()) {
      if (name.startsWith("keys")) {
        Files.delete(directory.resolve("backup").resolve(name));
      }
    }
    Run run = salvage("backup", "--force");
    assertThat(run.code()).isZero();
    assertThat(run.out()).startsWith("The salvage is verified.").contains("No loss was found");
    assertThat(directory.resolve("new/salvage-report.txt")).doesNotExist();
    try (EmbeddedMember restored = cluster.directory(directory.resolve("new")).start(1)) {
      assertThat(restored.machine(Sum.class).apply(1000L)).isEqualTo(1111);
      assertThat(restored.map("names", String.class).get("kept")).isEqualTo("SECOND");
    }
  }

  @Test
  void keepsTheKeysOfALostSnapshotAndWarnsAboutTheRest() throws IOException {
    for (String name : FileDisk.at(directory.resolve("backup")).list()) {
      if (name.endsWith(".snap")) {
        Files.delete(directory.resolve("backup").resolve(name));
      }
    }
    damage("backup", ".segment", "outdated");
    Run run = salvageWithoutAuthentication("backup", "--force");
    assertThat(run.code()).as(run.err()).isEqualTo(17);
    assertThat(run.out())
        .startsWith("The salvage is UNVERIFIED")
        .contains("AUTHENTICATION IS DISABLED", "were not applied");
    try (EmbeddedMember restored = cluster.directory(directory.resolve("new")).start(1)) {
      assertThat(restored.map("names", String.class).get("kept")).isEqualTo("intact");
    }
  }

  @Test
  void lossOfTheListIsUnverified() throws IOException {
    damage("backup", ".files", "BALSALST");
    JsonNode result = json(salvageWithoutAuthentication("backup", "--json"));
    assertThat(result.get("verified").asBoolean()).isFalse();
    assertThat(result.get("complete").asBoolean()).isFalse();
    assertThat(result.get("keys").asLong()).isPositive();
    assertThat(result.has("lostKeys")).isFalse();
  }

  @Test
  void printsTheCountsFirstAndSavesLongLists() throws Exception {
    try (EmbeddedMember former = cluster.directory(directory.resolve("data")).start(1)) {
      for (int i = 0; i < 12; i++) {
        former
            .map("names", String.class)
            .put("later-" + (char) ('a' + i), "THIRD" + "x".repeat(5000));
      }
      long index = former.raftNode().takeSnapshot().get();
      Await.until("a snapshot", () -> former.raftNode().status().snapshotIndex() >= index);
      former.backUp(directory.resolve("later"));
    }
    for (int i = 0; i < 12; i++) {
      damage("later", ".state", "THIRD");
    }
    Run run = salvage("later", "--force");
    assertThat(run.code()).as(run.err()).isEqualTo(17);
    assertThat(run.out().lines().limit(3)).last().asString().contains("12 keys lost");
    assertThat(run.out()).contains("and 2 more", "salvage-report.txt").doesNotContain("later-l");
    assertThat(directory.resolve("new/salvage-report.txt")).content().contains("later-l");
  }

  @Test
  void refusesLogThatRaisesTheLevelBeyondThisBuild() throws IOException {
    MemberConfig newer = cluster.build(new Build("9.0.0", ClusterLevel.TEST));
    try (EmbeddedMember former = newer.directory(directory.resolve("data")).start(1)) {
      former.map("names", String.class).put("kept", "THIRD");
      former.upgrade();
      former.backUp(directory.resolve("later"));
    }
    Run run = salvage("later", "--force");
    assertThat(run.code()).isNotIn(0, 17);
    assertThat(run.err()).contains("written by a newer version");
  }

  @Test
  void doesNotMistakeTableThatCannotBeOpenedForLostData() throws IOException {
    Path backup = directory.resolve("backup");
    for (String name : FileDisk.at(backup).list()) {
      if (name.startsWith("changes")) {
        // Unlike missing permissions, a loop of links also stops root.
        Files.delete(backup.resolve(name));
        Files.createSymbolicLink(backup.resolve(name), Path.of(name));
      }
    }
    Run run = salvage("backup", "--json");
    assertThat(run.code()).as(run.out()).isNotZero();
    assertThat(run.err()).contains("changes");
  }

  @Test
  void warnsIfTheLastWriteIsIncomplete() throws IOException {
    Path data = directory.resolve("data");
    List<LogItem.EntryAppended> entries = new ArrayList<>();
    LogScanner.of(data)
        .cat(item -> {
          if (item instanceof LogItem.EntryAppended entry
              && entry.entry().payload().utf8().contains("FIRST")) {
            entries.add(entry);
          }
        });
    Path segment = data.resolve(entries.getLast().file());
    byte[] bytes = Files.readAllBytes(segment);
    byte[] earlier =
        Files.readAllBytes(directory.resolve("earlier").resolve(segment.getFileName()));
    int lostFrom = ((int) entries.getLast().offset() / 512 + 2) * 512;
    System.arraycopy(earlier, lostFrom, bytes, lostFrom, bytes.length - lostFrom);
    Files.write(segment, bytes);
    assertThat(LogScanner.of(data).verify().isIntact()).isTrue();
    assertThat(salvageWithoutAuthentication("data", "--force").out())
        .startsWith("The salvage is UNVERIFIED");
  }
}
