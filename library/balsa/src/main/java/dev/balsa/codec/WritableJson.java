package dev.balsa.codec;

import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * Refuses to write numbers and names that the JSON parser would refuse to read. Once they are
 * stored, every reader of the same map or list fails.
 */
final class WritableJson {
  /** The most digits of a number that the parser reads. */
  private static final int DIGITS_MAX = 1000;

  private static final BigInteger TOO_LARGE = BigInteger.TEN.pow(DIGITS_MAX);

  /** The longest name that the parser reads, in bytes of UTF-8. */
  private static final int NAME_BYTES_MAX = 50_000;

  private WritableJson() {}

  static BigInteger checked(BigInteger number) {
    if (number.abs().compareTo(TOO_LARGE) >= 0) {
      throw tooLong();
    }
    return number;
  }

  static BigDecimal checked(BigDecimal number) {
    // The precision comes first: the text of a longer number may take all memory.
    if (number.precision() > DIGITS_MAX
        || number.toString().chars().filter(Character::isDigit).count() > DIGITS_MAX) {
      throw tooLong();
    }
    long exponent = number.precision() - 1L - number.scale();
    if (exponent != (int) exponent) {
      throw new JsonMismatch("the exponent " + exponent + " has more than 32 bits");
    }
    return number;
  }

  private static JsonMismatch tooLong() {
    return new JsonMismatch("a number may have " + DIGITS_MAX + " digits, and this one has more");
  }

  /**
   * Checks a number that will be read as a {@link Double}, since its original type is not stored.
   */
  static void checkDouble(BigDecimal number) {
    if (number.scale() != 0 && Double.isInfinite(number.doubleValue())) {
      throw new JsonMismatch("this number is too large to be read without a type");
    }
  }

  static String name(String name) {
    long bytes = 0;
    for (int i = 0; i < name.length(); i++) {
      char unit = name.charAt(i);
      if (!Character.isSurrogate(unit)) {
        bytes += unit < 0x80 ? 1 : unit < 0x800 ? 2 : 3;
      } else if (i + 1 < name.length() && Character.isSurrogatePair(unit, name.charAt(i + 1))) {
        bytes += 4;
        i++;
      } else {
        throw new JsonMismatch("a key holds half of a surrogate pair, which UTF-8 cannot carry");
      }
    }
    if (bytes > NAME_BYTES_MAX) {
      throw new JsonMismatch(
          "a key may have " + NAME_BYTES_MAX + " bytes of UTF-8, and this one has " + bytes);
    }
    return name;
  }
}
