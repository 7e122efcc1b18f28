package dev.balsa.machine;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import org.jspecify.annotations.Nullable;

/**
 * A command of a program's own state machine, as it stands in the log.
 *
 * @param machine the name of the state machine
 * @param command the bytes of the command, by the state machine's codec
 */
public record MachineCommand(String machine, Bytes command) {
  /*
   * The mark, the name with its length, the command. The mark is the first byte of no UTF-8 text, of
   * no command of the store and of no command of a session.
   */
  private static final int MARK = 0xf6;

  /** As a proposal. */
  public Bytes encode() {
    Bytes name = Bytes.utf8(machine);
    return new ByteWriter(2 + name.length() + command.length())
        .octet(MARK)
        .bytes(name)
        .raw(command)
        .written();
  }

  /**
   * Decodes a proposal. The result shares the given bytes.
   *
   * @return null if it is for the store
   * @throws MalformedBytesException if it ends in the middle of the name
   */
  public static @Nullable MachineCommand decode(Bytes encoded) {
    if (encoded.isEmpty() || (encoded.at(0) & 0xff) != MARK) {
      return null;
    }
    ByteReader in =
        new ByteReader("a command of a state machine", encoded.slice(1, encoded.length()));
    return new MachineCommand(in.bytes("the name").utf8(), in.rest());
  }
}
