package dev.balsa.cli.client;

import com.google.protobuf.ByteString;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Options that select a key or a prefix. */
@SuppressWarnings("NullAway.Init")
final class KeyArguments {
  @Option(names = "--prefix", description = "Select all keys that start with KEY.")
  private boolean prefix;

  @Parameters(paramLabel = "KEY", description = "The key, or the prefix if --prefix is set.")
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

  boolean isPrefix() {
    return prefix;
  }
}
