package dev.balsa.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberIdTest {
  @Test
  void replacementKeepsNumberWithNewId() {
    Random random = new Random(1);
    for (int draw = 0; draw < 1_000; draw++) {
      long number =
          draw < 32 ? Math.max(1, (1L << draw) - 1) : MemberId.randomNumber(random::nextLong);
      assertThat(MemberId.isSuccessor(number)).isFalse();
      long id = MemberId.successor(number, random::nextLong);
      assertThat(MemberId.isSuccessor(id)).isTrue();
      assertThat(MemberId.number(id)).isEqualTo(number);
      assertThat(MemberId.isSameNumber(id, number)).isTrue();
      assertThat(MemberId.isSameNumber(id, number + 1)).isFalse();
      assertThat(id).isNotEqualTo(MemberId.successor(number, random::nextLong));
      assertThat(id).isBetween(1L, 1L << 53);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3, 65_535, 65_536, 1_000_000, Long.MAX_VALUE})
  void configuredIdIsItsOwnNumber(long id) {
    assertThat(MemberId.isSuccessor(id)).isFalse();
    assertThat(MemberId.number(id)).isEqualTo(id);
    assertThat(MemberId.text(id)).isEqualTo(Long.toString(id));
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -1, 0, Integer.MAX_VALUE, Long.MAX_VALUE})
  void randomNumberIsValidAndAboveThoseThatOperatorsChoose(long bits) {
    assertThat(MemberId.randomNumber(() -> bits)).isBetween(1_000_000L, MemberId.NUMBER_MAX);
  }

  @Test
  void numbersAndReplacementsDoNotRepeat() {
    Random random = new Random(1);
    assertThat(Stream.generate(() -> MemberId.randomNumber(random::nextLong)).limit(5_000))
        .doesNotHaveDuplicates();
    assertThat(Stream.generate(() -> MemberId.successor(3, random::nextLong)).limit(100))
        .doesNotHaveDuplicates();
  }

  @Test
  void formatsNumberAndRandomPart() {
    assertThat(MemberId.text(MemberId.successor(3, () -> 0x1f2e3dL << 31))).isEqualTo("3~1f2e3d");
    assertThat(MemberId.text(MemberId.successor(3, () -> -1))).isEqualTo("3~1fffff");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, 1L << 31})
  void rejectsReplacementNumberOutOfRange(long number) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MemberId.successor(number, () -> 7))
        .withMessageContaining("from 1 to 2147483647");
  }
}
