package dev.balsa.codec;

import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.JsonParserDelegate;

/** Rejects numbers that Jackson would let overflow, and reads untyped integers as {@link Long}. */
final class StrictParser extends JsonParserDelegate {
  StrictParser(JsonParser parser) {
    super(parser);
  }

  @Override
  public Number getNumberValue() {
    Number number = super.getNumberValue();
    checkRange(!(number instanceof Double real) || Double.isFinite(real));
    return number instanceof Integer ? Long.valueOf(number.longValue()) : number;
  }

  @Override
  public byte getByteValue() {
    int value = getIntValue();
    checkRange(value == (byte) value);
    return (byte) value;
  }

  @Override
  public float getFloatValue() {
    checkRange(Float.isFinite(super.getFloatValue()));
    return super.getFloatValue();
  }

  @Override
  public double getDoubleValue() {
    checkRange(Double.isFinite(super.getDoubleValue()));
    return super.getDoubleValue();
  }

  private void checkRange(boolean isInRange) {
    if (!isInRange) {
      throw new StreamReadException(this, "the number " + getString() + " is out of range");
    }
  }
}
