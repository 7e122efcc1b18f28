package dev.balsa.log.faults;

import dev.balsa.core.Bytes;

/** A disk operation. Files are numbered in creation order. */
public sealed interface Operation {
  record Create(int file, String name) implements Operation {}

  record Write(int file, long position, Bytes bytes) implements Operation {
    @Override
    public String toString() {
      return "Write[file=" + file + ", position=" + position + ", bytes=" + bytes.length() + "]";
    }
  }

  record Sync(int file) implements Operation {}

  record Rename(String from, String to) implements Operation {}

  record Delete(String name) implements Operation {}

  record SyncNames() implements Operation {}

  record ListNames() implements Operation {}

  record Open(String name) implements Operation {}

  record Read(int file, long position) implements Operation {}

  /** Returns whether the operation affects the state after a crash. */
  default boolean changes() {
    return !(this instanceof ListNames || this instanceof Open || this instanceof Read);
  }
}
