package dev.balsa.member;

import dev.balsa.BalsaStartException;
import dev.balsa.BalsaStartException.Kind;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetListener;
import dev.balsa.node.EntriesLostException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records known peers, and that this member was refused for good, on a thread of its own: the
 * network does not wait for the disk. See docs/identity.md.
 */
public final class PeerStore implements NetListener, AutoCloseable {
  private static final System.Logger LOG =
      AsyncLogger.of(PeerStore.class.getPackageName() + ".net");

  /** Time between two checks whether the data directory is still there. */
  private static final long LOOK_MILLIS = 1000;

  private final DataDirectory directory;
  private final boolean believesAnyone;
  private final CompletableFuture<@Nullable Void> retired = new CompletableFuture<>();
  private final ScheduledExecutorService writer =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "balsa-identity");
        thread.setDaemon(true);
        return thread;
      });

  /**
   * Keeps the identity of a directory.
   *
   * @param believesAnyone whether the directory remembers no peer, so that the member stops if any
   *     peer reports an earlier directory
   */
  PeerStore(DataDirectory directory, boolean believesAnyone) {
    this.directory = directory;
    this.believesAnyone = believesAnyone;
    var unused =
        writer.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Fails with a message for people if the member was refused for good or its directory is gone;
   * never completes otherwise.
   */
  public CompletableFuture<@Nullable Void> retired() {
    return retired;
  }

  /** Writes to deleted files are lost, and must not be acknowledged. */
  private void look() {
    if (!retired.isDone() && !directory.isInPlace()) {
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
      retired.completeExceptionally(new BalsaStartException(Kind.DIRECTORY_GONE, text, null));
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
        && !retired.isDone()) {
      FencedDirectory fencedDirectory =
          new FencedDirectory(FencedDirectory.Cause.DIRECTORY_CHANGED, refused.member());
      write(() -> retire(fencedDirectory, refused.text()));
    }
  }

  /** The node has stopped, because the directory lacks entries. Waits for the disk. */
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
      retired.completeExceptionally(
          new BalsaStartException(
              Kind.RETIRED,
              "The data directory of member "
                  + self
                  + " "
                  + fencedDirectory.text()
                  + " ("
                  + text
                  + ")",
              null));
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
