package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Rejection;
import org.jspecify.annotations.Nullable;

/** Encodes the reason for a rejected request as a wire number. Numbers are never reused. */
final class RejectionCodec {
  private RejectionCodec() {}

  /** Returns the wire number of a reason, or 0 for null. */
  static int number(@Nullable Rejection rejection) {
    return switch (rejection) {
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
      case UNREADABLE -> 13;
    };
  }

  /**
   * Reads a reason, or null for 0. Every rejection means that the request had no effect, so an
   * unknown one is read as the reason that reports a difference in versions.
   */
  static @Nullable Rejection read(ByteReader in) {
    int number = in.octet("the rejection");
    if (number == 0) {
      return null;
    }
    for (Rejection rejection : Rejection.values()) {
      if (number(rejection) == number) {
        return rejection;
      }
    }
    return Rejection.UNREADABLE;
  }
}
