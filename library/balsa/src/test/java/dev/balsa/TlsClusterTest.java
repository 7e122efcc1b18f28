package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster with mutual TLS, and the rejection of an exposed cluster without TLS. */
@SystemTest
class TlsClusterTest {
  @TempDir Path directory;

  private TlsFiles files(SelfSignedCa ca, long member) throws IOException {
    String name = "member-" + member;
    ca.issue(name, CertificateNames.member("safe", member), List.of()).write(directory, name);
    return TlsFiles.of(
        directory.resolve(name + ".crt"),
        directory.resolve(name + ".key"),
        directory.resolve("ca.crt"));
  }

  @Test
  void membersReplicateOverTls() throws Exception {
    Instant now = Instant.now();
    SelfSignedCa ca = SelfSignedCa.create("ca", now.minusSeconds(60), now.plusSeconds(3600));
    ca.write(directory.resolve("ca.crt"));
    MemberConfig cluster = Clusters.of(3).name("safe");
    try (EmbeddedMember one = cluster.directory(directory.resolve("1")).tls(files(ca, 1)).start(1);
        EmbeddedMember two = cluster.directory(directory.resolve("2")).tls(files(ca, 2)).start(2)) {
      one.map("m", String.class).put("a", "b");
      assertThat(two.map("m", String.class).get("a")).isEqualTo("b");
    }
  }

  @Test
  void certificatesOfAnotherClusterFailStartup() throws Exception {
    Instant now = Instant.now();
    SelfSignedCa ca = SelfSignedCa.create("ca", now.minusSeconds(60), now.plusSeconds(3600));
    ca.write(directory.resolve("ca.crt"));
    MemberConfig cluster =
        Clusters.of(1).name("another").directory(directory.resolve("1")).tls(files(ca, 1));
    assertThatExceptionOfType(BalsaStartException.class)
        .isThrownBy(() -> cluster.start(1))
        .satisfies(e -> assertThat(e.kind()).isEqualTo(Kind.INVALID_CERTIFICATES))
        .withMessageContaining("must be issued for balsa://another/member/1");
  }

  @Test
  void exposedMemberRequiresTlsOrUnsafeOption() throws Exception {
    MemberConfig open = Clusters.of(1).directory(directory.resolve("1")).listen("0.0.0.0:0");
    assertThatExceptionOfType(BalsaStartException.class)
        .isThrownBy(() -> open.start(1))
        .satisfies(e -> assertThat(e.kind()).isEqualTo(Kind.TLS_REQUIRED))
        .withMessageContaining("Member 1 cannot listen for peers on 0.0.0.0:0");
    assertThat(directory.resolve("1")).doesNotExist();
    try (EmbeddedMember one = open.unsafeWithoutTls().start(1)) {
      one.map("m", String.class).put("a", "b");
      assertThat(one.map("m", String.class).get("a")).isEqualTo("b");
    }
  }
}
