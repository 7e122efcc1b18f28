package dev.balsa.internal.machine;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import org.jspecify.annotations.Nullable;

/**
 * The log representation of a command for an application's state machine.
 *
 * @param machine the name of the state machine
 * @param command the command, encoded by the state machine's codec
 */
public record MachineCommand(String machine, Bytes command) {
  /*
   * The encoding is this marker, the length-prefixed name, and the command. No UTF-8 text, store
   * command or session command starts with this byte.
   */
  private static final int MARK = 0xf6;

  /** Encodes this command as a proposal. */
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
   * @return the command, or null if the proposal is for the store
   * @throws MalformedBytesException if the name is truncated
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
