package dev.balsa.log.statefiles;

/**
 * A list of state files that are kept until it is closed.
 *
 * @param list the names, sizes and checksums
 * @param files the readable files
 * @param pin the hold on them
 */
public record PinnedFiles(FileList list, StateFiles files, StateFiles.Pin pin)
    implements AutoCloseable {
  /** Pins the files of a list. They must be listed or pinned during the call. */
  public static PinnedFiles pin(StateDirectory directory, FileList list) {
    StateFiles files = directory.open(list);
    return new PinnedFiles(list, files, files.pin());
  }

  /** Releases the files. Idempotent and thread-safe. */
  @Override
  public void close() {
    pin.close();
  }
}
