package dev.balsa.net.wire;

/** The content of a frame. The numbers are part of the wire format and never change. */
public enum FrameType {
  /** The first frame of the dialler: a {@link HelloFrame}. */
  HELLO(1),
  /** The answer to {@link #HELLO} of a dialled member that accepts: a {@link HelloFrame}, too. */
  WELCOME(2),
  /** The last frame of a connection: a {@link RefusalFrame}, which says why. */
  REFUSED(3),
  /** Asks whether the other side is alive: 8 bytes of the sender's choice. */
  PING(4),
  /** The answer to {@link #PING}: its 8 bytes. */
  PONG(5),
  /** One whole message. */
  MESSAGE(6),
  /** A part of a message that is too long for one frame; see {@link FragmentAssembler}. */
  FRAGMENT(7),
  /**
   * The sender does not serve the group of this frame: the answer to a message for it, and the news
   * that it has ended. No body. Only members that serve many groups send it.
   */
  NO_GROUP(8),

  /**
   * In the place of {@link #HELLO}: the number of the caller in 8 bytes, and a request of the
   * program.
   */
  CALL(9),

  /** The answer to {@link #CALL}. The caller then closes the connection. */
  REPLY(10);

  private static final FrameType[] BY_NUMBER = {
    null, HELLO, WELCOME, REFUSED, PING, PONG, MESSAGE, FRAGMENT, NO_GROUP, CALL, REPLY
  };

  private final int number;

  FrameType(int number) {
    this.number = number;
  }

  /** The number of this type on the wire. */
  int number() {
    return number;
  }

  /**
   * The type with a number.
   *
   * @throws WireFormatException if this version knows none
   */
  public static FrameType of(int number) throws WireFormatException {
    if (number < 1 || number >= BY_NUMBER.length) {
      throw new WireFormatException(
          "frame type "
              + number
              + " is unknown; this version knows 1 to "
              + (BY_NUMBER.length - 1));
    }
    return BY_NUMBER[number];
  }
}
