package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.core.Refusal;
import org.jspecify.annotations.Nullable;

/** Why a request was refused, as a number on the wire. Numbers are never given twice. */
final class RefusalCodec {
  private RefusalCodec() {}

  /** The number of a reason on the wire; 0 for none. */
  static int number(@Nullable Refusal refusal) {
    return switch (refusal) {
      case null -> 0;
      case NOT_LEADER -> 1;
      case LEADERSHIP_LOST -> 2;
      case TOO_LARGE -> 3;
      case OVERLOADED -> 4;
      case NO_SPACE -> 5;
      case NOT_READY -> 6;
      case CHANGE_IN_PROGRESS -> 7;
      case NO_CHANGE -> 8;
      case WOULD_LOSE_QUORUM -> 9;
      case HANDING_OVER -> 10;
      case NO_SUCH_TARGET -> 11;
      case TARGET_SILENT -> 12;
      case LEASES_OFF -> 13;
      case UNREADABLE -> 14;
    };
  }

  /**
   * Reads the number of a reason.
   *
   * @throws MalformedBytesException if this version knows no such reason
   */
  static @Nullable Refusal read(ByteReader in) {
    int number = in.octet("refusal");
    if (number == 0) {
      return null;
    }
    for (Refusal refusal : Refusal.values()) {
      if (number(refusal) == number) {
        return refusal;
      }
    }
    throw new MalformedBytesException("refusal " + number + " is unknown to this version");
  }
}
