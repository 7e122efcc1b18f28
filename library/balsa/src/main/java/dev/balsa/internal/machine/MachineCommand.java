package dev.balsa.internal.machine;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The log representation of a command for an application's state machine.
 *
 * @param machine the name of the state machine
 * @param command the command, encoded by the state machine's codec
 */
public record MachineCommand(String machine, Bytes command) {
  /*
   * The encoding is the header, the length-prefixed name, and the command.
   */
  static final CommandHeader HEADER = new CommandHeader(0xf6, "a command of a state machine");

  /** Encodes this command as a proposal. */
  public Bytes encode() {
    Bytes name = Bytes.utf8(machine);
    return HEADER
        .write(new ByteWriter(3 + name.length() + command.length()))
        .bytes(name)
        .raw(command)
        .written();
  }

  /**
   * Decodes a proposal. The result shares the given bytes.
   *
   * @return the command, or null if the proposal is for the store
   * @throws dev.balsa.core.MalformedBytesException if the name is truncated or the level is not
   *     supported
   */
  public static @Nullable MachineCommand decode(Bytes encoded) {
    if (!HEADER.matches(encoded)) {
      return null;
    }
    ByteReader in = HEADER.read(encoded);
    return new MachineCommand(in.bytes("the name").utf8(), in.rest());
  }
}
