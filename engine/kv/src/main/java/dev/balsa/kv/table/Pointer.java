package dev.balsa.kv.table;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;

/**
 * The location and checksum of a block or value. The checksum is stored with the reference rather
 * than with the data, so that a lost or misdirected write is detected like any other corruption.
 */
public record Pointer(long offset, int length, int crc) {

  static Pointer read(ByteReader in) {
    return new Pointer(in.varint("offset"), (int) in.varint("length"), (int) in.varint("crc"));
  }

  ByteWriter write(ByteWriter out) {
    return out.varint(offset).varint(length).varint(Integer.toUnsignedLong(crc));
  }
}
