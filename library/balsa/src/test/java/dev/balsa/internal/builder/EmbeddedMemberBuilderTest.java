package dev.balsa.internal.builder;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.balsa.Member;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.internal.member.MemberAssembly;
import dev.balsa.internal.monitoring.MemberHealth;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.log.directory.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedMemberBuilderTest {
  private final EmbeddedMemberBuilder builder = new EmbeddedMemberBuilder();

  @Test
  void membersAreNumberedFromThePreviousId() {
    builder.members("a:1", "4=b:2", "[::1]:3");

    assertThat(builder.config().members())
        .containsExactly(new Member(1, "a", 1), new Member(4, "b", 2), new Member(5, "::1", 3));
  }

  @Test
  void shortElectionTimeoutShortensOnlyTheDefaultHeartbeat() {
    builder.electionTimeout(ofMillis(90));
    assertThat(builder.config().memberSettings().consensus().heartbeatMillis()).isEqualTo(30);

    builder.heartbeatInterval(ofMillis(31));
    assertThatIllegalStateException().isThrownBy(builder::config).withMessageContaining("a third");
  }

  @Test
  void storeMustFitInHeap() {
    builder.storeMemoryBytes(Runtime.getRuntime().maxMemory() / 2);
    assertThatIllegalStateException()
        .isThrownBy(builder::config)
        .withMessageContainingAll("storeMemoryBytes", "-Xmx");
  }

  @Test
  void quotaMustFitVolumeButNeverPreventsRestart(@TempDir Path root) throws IOException {
    assertThat(quotaBytes(new Volume(100L << 30, false))).isEqualTo(8L << 30);
    assertThat(quotaBytes(new Volume(4L << 30, false))).isEqualTo(2L << 30);

    Path directory = root.resolve("not/yet");
    builder.members("127.0.0.1:1").directory(directory).quotaBytes(1L << 50);
    assertInvalid(builder::start, "enlarge the volume");
    assertThat(root).isEmptyDirectory();

    MemberAssembly.openDirectory(builder.config(), 1).close();
    assertThat(quotaBytes(Volume.of(directory))).isLessThan(root.toFile().getTotalSpace());
  }

  @Test
  void adviceNamesTheBoundThatApplies() {
    Store store = new Store();
    assertThat(advice(store, 4)).contains("volume", "restart");
    assertThat(advice(store, 100)).contains("configured quota", "restart");
    builder.quotaBytes(1L << 30);
    assertThat(advice(store, 4)).contains("configured quota");
    builder.quotaBytes(3L << 30);
    assertThat(advice(store, 4)).contains("volume");

    var command = Commands.encode(new QuotaRequest(7, 2L << 30, 1 << 20), StoreLimits.DEFAULT);
    store.apply(new Entry(1, 1, EntryKind.COMMAND, command));
    assertThat(advice(store, 4)).as("an equal quota").contains("volume");
    assertThat(advice(store, 100)).contains("member 7");
  }

  private String advice(Store store, long volumeGibibytes) {
    Volume volume = new Volume(volumeGibibytes << 30, true);
    return MemberHealth.quotaAdvice(store.view(), builder.config(volume).memberSettings().store());
  }

  private long quotaBytes(Volume volume) {
    return builder.config(volume).memberSettings().store().storeBytesMax();
  }

  @Test
  void invalidArgumentsAreRejectedByTheirMethod() {
    assertInvalid(builder::members, "at least one member");
    assertInvalid(() -> builder.members("host"), "expected host:port");
    assertInvalid(() -> builder.members("a:1", "a:1"), "duplicate member address a:1");
    assertInvalid(() -> builder.members("a:1", "1=b:1"), "duplicate member ID 1");
    assertInvalid(() -> builder.members("one=a:1"), "ID=host:port");
    assertInvalid(() -> builder.id(0), "from 1 to 2147483647");
    assertInvalid(() -> builder.id(1L << 31), "from 1 to 2147483647");
    assertInvalid(() -> builder.members("2147483647=a:1", "b:1"), "from 1 to 2147483647");
    assertInvalid(() -> builder.clusterName(""), "cluster name");
    assertInvalid(() -> builder.listen("0.0.0.0"), "expected host:port");
    assertInvalid(() -> builder.electionTimeout(Duration.ZERO), "electionTimeout is 0 ms");
    assertInvalid(() -> builder.requestTimeout(ofSeconds(Long.MAX_VALUE)), "requestTimeout");
    assertInvalid(() -> builder.leaseTtl(ofMillis(2500)), "whole number of seconds");
    assertInvalid(() -> builder.quotaBytes(Long.MAX_VALUE), "quotaBytes");
    assertInvalid(() -> builder.storeMemoryBytes(-1), "storeMemoryBytes");
    assertInvalid(() -> builder.maxRequestBytes(10), "maxRequestBytes");
    assertInvalid(() -> builder.statefulSet("orders:2380", 2380, 3), "not a service domain");
    assertInvalid(() -> builder.statefulSet("orders", 2380, 0), "initialMembers");
  }

  @Test
  void startNamesTheMissingOption() {
    assertIncomplete("call directory(path)");
    builder.directory(Path.of("unused"));
    assertIncomplete("call members() or statefulSet()");
    builder.members("a:1", "b:1");
    assertIncomplete("no member ID is set; call id() with one of [1, 2]");
    builder.id(3);
    assertIncomplete("no member 3");
    builder.statefulSet("orders", 2380, 3);
    assertIncomplete("do not also call members() or id()");
  }

  private static void assertInvalid(Runnable call, String message) {
    assertThatIllegalArgumentException().isThrownBy(call::run).withMessageContaining(message);
  }

  private void assertIncomplete(String message) {
    assertThatIllegalStateException().isThrownBy(builder::start).withMessageContaining(message);
  }
}
