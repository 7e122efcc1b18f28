package dev.balsa.internal.machine;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;

/**
 * The first two bytes of a log entry for an application's state machine: a marker and a cluster
 * level. The level is the one that last changed the format or the behavior of such entries, and
 * none has so far.
 *
 * @param marker a byte that starts no UTF-8 text and no other kind of command. To the store, 0xf5
 *     to 0xf7 would mean levels 117 to 119, which therefore cannot be used
 * @param subject the kind of entry, for error messages
 */
record CommandHeader(int marker, String subject) {
  boolean matches(Bytes encoded) {
    return !encoded.isEmpty() && (encoded.at(0) & 0xff) == marker;
  }

  /** Returns the level of a matching entry, even if this release does not support it. */
  int level(Bytes encoded) {
    return Math.max(ClusterLevel.FIRST, encoded.length() < 2 ? 0 : encoded.at(1) & 0xff);
  }

  ByteWriter write(ByteWriter out) {
    return out.octet(marker).octet(ClusterLevel.FIRST);
  }

  /** Checks the level of a matching entry, and returns a reader for the rest. */
  ByteReader read(Bytes encoded) {
    ByteReader in = new ByteReader(subject, encoded.slice(1, encoded.length()));
    int level = in.octet("its level");
    if (level != ClusterLevel.FIRST) {
      throw in.malformed("has level " + level + ", which this version does not support");
    }
    return in;
  }
}
