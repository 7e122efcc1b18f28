package dev.balsa.cli.client;

import com.google.protobuf.ByteString;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which keys a command is about. */
@SuppressWarnings("NullAway.Init")
final class KeyArguments {
  @Option(names = "--prefix", description = "All keys that start with KEY.")
  private boolean prefix;

  @Parameters(paramLabel = "KEY", description = "The key, or with --prefix the prefix.")
  private String key;

  /** Returns the first key of the range. */
  ByteString key() {
    return ByteString.copyFromUtf8(key);
  }

  /** Returns the exclusive end of the range; empty for a single key. */
  ByteString rangeEnd() {
    return prefix
        ? ByteString.copyFrom(KeyRange.prefixEnd(Bytes.utf8(key)).toArray())
        : ByteString.EMPTY;
  }

  /** Returns the key or prefix as it was typed. */
  String text() {
    return key;
  }

  /** Whether all keys that start so are meant. */
  boolean isPrefix() {
    return prefix;
  }
}
