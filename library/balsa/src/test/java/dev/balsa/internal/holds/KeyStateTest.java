package dev.balsa.internal.holds;

import static dev.balsa.internal.holds.KeyState.CLOSED;
import static dev.balsa.internal.holds.KeyState.CREATING;
import static dev.balsa.internal.holds.KeyState.HELD;
import static dev.balsa.internal.holds.KeyState.LOST;
import static dev.balsa.internal.holds.KeyState.RELEASING;
import static dev.balsa.internal.holds.KeyState.WAITING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KeyStateTest {
  @Test
  void keyCanPassThroughEveryState() {
    assertThat(CREATING.to(WAITING).to(HELD).to(RELEASING).to(LOST).to(CLOSED)).isEqualTo(CLOSED);
  }

  @ParameterizedTest
  @EnumSource(names = "WAITING", mode = EnumSource.Mode.EXCLUDE)
  void onlyAWaiterBecomesAHolder(KeyState state) {
    assertThatIllegalStateException()
        .isThrownBy(() -> state.to(HELD))
        .withMessage("a key cannot go from " + state + " to HELD");
  }

  @ParameterizedTest
  @EnumSource
  void closedKeyStaysClosed(KeyState next) {
    assertThatIllegalStateException().isThrownBy(() -> CLOSED.to(next));
  }
}
