package dev.balsa.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class CertificateNamesTest {
  private static String objection(String cluster, long certified, long claimed) {
    Set<String> names = Set.of(CertificateNames.member(cluster, certified));
    return CertificateNames.certified("c", names).verify(claimed);
  }

  @Test
  void certificateMatchesOnlyItsOwnMember() {
    assertThat(objection("c", 1, 1)).isNull();
    assertThat(objection("c", 10, 10)).isNull();
    assertThat(objection("c", 10, 1)).as("its name begins with that of member 1").isNotNull();
    assertThat(objection("c", 1, 10)).isNotNull();
    assertThat(objection("cc", 1, 1)).isNotNull();
  }
}
