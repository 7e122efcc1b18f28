package dev.balsa.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class BootstrapTest {
  private static final Bootstrap THREE = Bootstrap.of(7, List.of(1L, 2L, 3L));

  @Test
  void sameInputsGiveSameBootstrap() {
    assertThat(Bootstrap.of(7, List.of(1L, 2L, 3L))).isEqualTo(THREE);
    assertThat(THREE.id()).isPositive();
  }

  @Test
  void idDependsOnClusterAndVoters() {
    assertThat(Bootstrap.of(8, List.of(1L, 2L, 3L)).id()).isNotEqualTo(THREE.id());
    assertThat(Bootstrap.of(7, List.of(1L)).id()).isNotEqualTo(THREE.id());
    assertThat(Bootstrap.of(7, List.of(1L, 2L, 3L, 4L)).id()).isNotEqualTo(THREE.id());
  }

  @Test
  void rejectsInvalidArguments() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Bootstrap(0, List.of(1L)));
    assertThatIllegalArgumentException().isThrownBy(() -> new Bootstrap(1, List.of(2L, 1L)));
  }
}
