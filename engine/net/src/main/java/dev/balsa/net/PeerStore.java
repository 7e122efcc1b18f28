package dev.balsa.net;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.EntriesLostException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Persists what a transport learns about its peers, and detects that this member is fenced (see
 * docs/server/identity.md). Writes on a dedicated thread, so that the network does not wait for the disk.
 * Thread-safe.
 */
public final class PeerStore implements NetListener, AutoCloseable {
  private static final System.Logger LOG = AsyncLogger.of(PeerStore.class);

  /** The interval between checks that the data directory still exists. */
  private static final long CHECK_MILLIS = 1000;

  private final DataDirectory directory;
  private final boolean believesAnyone;
  private final CompletableFuture<FencedException> fenced = new CompletableFuture<>();
  private final ScheduledExecutorService writer =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "balsa-identity");
        thread.setDaemon(true);
        return thread;
      });

  /** Starts to record peers in a directory, which the caller closes after this store. */
  public PeerStore(DataDirectory directory) {
    this(directory, false);
  }

  /**
   * As {@link #PeerStore(DataDirectory)}, for a member that may be replacing a lost directory.
   *
   * @param believesAnyone whether the directory is blank, so that the member is fenced if any peer
   *     reports an earlier directory
   */
  public PeerStore(DataDirectory directory, boolean believesAnyone) {
    this.directory = directory;
    this.believesAnyone = believesAnyone;
    var unused =
        writer.scheduleWithFixedDelay(
            this::checkInPlace, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Returns a future that completes with the reason if the member is fenced or its directory
   * disappears. The caller must then stop the member. Dependent actions may run on this store's
   * thread, and must not close the store there.
   */
  public CompletableFuture<FencedException> fenced() {
    return fenced.copy();
  }

  /** Writes to deleted files are lost, and must not be acknowledged. */
  private void checkInPlace() {
    if (!fenced.isDone() && !directory.isInPlace()) {
      String text =
          "The data directory of member "
              + MemberId.number(directory.identity().memberId())
              + " is gone: "
              + directory.path()
              + ", or the log in it, was deleted, renamed or replaced while the member ran, or its"
              + " file system was unmounted. The member has stopped, since it would lose the writes"
              + " that it acknowledges. Bring the directory back and start it again; if that cannot"
              + " be done, start it with --rejoin, or add it as a new member.";
      LOG.log(Level.ERROR, text);
      fenced.complete(new FencedException(text, true));
    }
  }

  @Override
  public void on(NetEvent event) {
    switch (event) {
      case NetEvent.Known known -> write(() -> directory.remember(known.members()));
      case NetEvent.Joined joined -> join(joined.bootstrapId());
      case NetEvent.Refused refused -> refused(refused);
      case NetEvent.Retired retired ->
          write(() -> retire(retired.fencedDirectory(), retired.text()));
      default -> {}
    }
  }

  /** Waits for the disk. It happens once, while the member has no connection to its cluster. */
  private void join(long bootstrapId) {
    CompletableFuture.runAsync(
            () -> {
              try {
                directory.joined(bootstrapId);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            writer)
        .join();
  }

  private void refused(NetEvent.Refused refused) {
    if (believesAnyone
        && refused.byPeer()
        && refused.reason().tellsOfAnotherDirectory()
        && !fenced.isDone()) {
      FencedDirectory fencedDirectory =
          new FencedDirectory(FencedDirectory.Cause.DIRECTORY_CHANGED, refused.member());
      write(() -> retire(fencedDirectory, refused.text()));
    }
  }

  /** Fences the directory, because a node found that it lacks entries. Blocks on the disk. */
  public void entriesLost(EntriesLostException lost) {
    try {
      retire(
          new FencedDirectory(FencedDirectory.Cause.ENTRIES_LOST, lost.leader()),
          "up to entry " + lost.matchIndex());
    } catch (IOException e) {
      LOG.log(Level.ERROR, "that the directory lacks entries could not be written down", e);
    }
  }

  private void retire(FencedDirectory fencedDirectory, String text) throws IOException {
    try {
      directory.retire(fencedDirectory);
    } finally {
      // A disk that cannot keep the verdict does not make it wrong.
      String self = MemberId.text(directory.identity().memberId());
      String message =
          "The data directory of member %s %s (%s)".formatted(self, fencedDirectory.text(), text);
      fenced.complete(new FencedException(message, false));
    }
  }

  private interface Writing {
    void run() throws IOException;
  }

  private void write(Writing writing) {
    try {
      writer.execute(() -> {
        try {
          writing.run();
        } catch (IOException e) {
          LOG.log(Level.ERROR, "the known peers could not be recorded", e);
        }
      });
    } catch (RejectedExecutionException closed) {
      LOG.log(Level.DEBUG, "nothing is written down any more", closed);
    }
  }

  @Override
  public void close() {
    writer.close();
  }
}
