package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.BalsaStartException.Kind;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TrialAuthority;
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
  @TempDir Path folder;

  private TlsFiles files(TrialAuthority authority, long member) throws IOException {
    String name = "member-" + member;
    authority.issue(name, CertificateNames.member("safe", member), List.of()).write(folder, name);
    return TlsFiles.of(
        folder.resolve(name + ".crt"), folder.resolve(name + ".key"), folder.resolve("ca.crt"));
  }

  @Test
  void membersReplicateOverTls() throws Exception {
    Instant now = Instant.now();
    TrialAuthority authority =
        TrialAuthority.create("ca", now.minusSeconds(60), now.plusSeconds(3600));
    authority.write(folder.resolve("ca.crt"));
    Cluster cluster = Clusters.of(3).name("safe");
    try (Balsa one = cluster.directory(folder.resolve("1")).tls(files(authority, 1)).start(1);
        Balsa two = cluster.directory(folder.resolve("2")).tls(files(authority, 2)).start(2)) {
      one.map("m", String.class).put("a", "b");
      assertThat(two.map("m", String.class).get("a")).isEqualTo("b");
    }
  }

  @Test
  void certificatesOfAnotherClusterFailStartup() throws Exception {
    Instant now = Instant.now();
    TrialAuthority authority =
        TrialAuthority.create("ca", now.minusSeconds(60), now.plusSeconds(3600));
    authority.write(folder.resolve("ca.crt"));
    Cluster cluster =
        Clusters.of(1).name("another").directory(folder.resolve("1")).tls(files(authority, 1));
    assertThatExceptionOfType(BalsaStartException.class)
        .isThrownBy(() -> cluster.start(1))
        .satisfies(e -> assertThat(e.kind()).isEqualTo(Kind.CERTIFICATES_UNUSABLE))
        .withMessageContaining("must name balsa://another/member/1");
  }

  @Test
  void exposedMemberRequiresTlsOrUnsafeOption() throws Exception {
    Cluster open = Clusters.of(1).directory(folder.resolve("1")).listen("0.0.0.0:0");
    assertThatExceptionOfType(BalsaStartException.class)
        .isThrownBy(() -> open.start(1))
        .satisfies(e -> assertThat(e.kind()).isEqualTo(Kind.INSECURE))
        .withMessageContaining("Member 1 cannot listen for peers on 0.0.0.0:0");
    assertThat(folder.resolve("1")).doesNotExist();
    try (Balsa one = open.unsafeWithoutTls().start(1)) {
      one.map("m", String.class).put("a", "b");
      assertThat(one.map("m", String.class).get("a")).isEqualTo("b");
    }
  }
}
