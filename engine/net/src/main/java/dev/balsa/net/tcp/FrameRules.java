package dev.balsa.net.tcp;

import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.WireFormatException;

/** Checks that frames are valid in the current protocol state. */
final class FrameRules {
  private FrameRules() {}

  /**
   * Checks a frame received on an outbound connection.
   *
   * @throws WireFormatException if the frame is unexpected
   */
  static void expect(boolean expected, Frame frame) throws WireFormatException {
    if (!expected) {
      throw new WireFormatException(
          "a "
              + frame.type()
              + " frame of "
              + frame.body().length
              + " bytes is unexpected; a dialed member sends only WELCOME, REJECTED, and "
              + "8-byte PING and PONG");
    }
  }

  /**
   * Checks a NO_GROUP frame, which is valid only between multi-group members.
   *
   * @throws WireFormatException if the frame is unexpected or has a body
   */
  static void noGroup(NetContext net, Frame frame) throws WireFormatException {
    if (!net.groups().isMultiGroup() || frame.body().length != 0) {
      throw new WireFormatException(
          "a NO_GROUP frame of "
              + frame.body().length
              + " bytes is unexpected; it must be empty and is valid only between "
              + "multi-group members");
    }
  }
}
