package dev.balsa.net.tls;

import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a process, as fresh as their files. Files are read on a thread of its own,
 * since a disk may hang and heartbeats must not. Safe for use by many threads.
 */
public final class Certificates implements AutoCloseable {
  /*
   * Certificates are replaced file by file, so for a moment certificate and key may not belong
   * together; and people make mistakes. In both cases the pair that works goes on, and the next
   * handshake looks again. Connections that exist are not touched: that is what makes a change of
   * certificates cost no request.
   */

  /** Receives the results of reading changed files; called by the thread that reads them. */
  public interface Watcher {
    /** New files are in use. */
    void loaded(String text);

    /**
     * New files cannot be used, and the old ones stay in use; or those in use are past their dates.
     * Told once for each change.
     */
    void kept(String text);
  }

  /** How long a handshake waits for the files by default, in milliseconds. */
  public static final int DEFAULT_READ_TIMEOUT_MILLIS = 2_000;

  private final TlsFiles files;
  private final @Nullable String name;
  private final Watcher watcher;
  private final int readTimeoutMillis;
  private final InstantSource clock;
  private final ExecutorService reader;
  private final AtomicBoolean hangs = new AtomicBoolean();
  private volatile CurrentCertificates current;

  /** Whether the revocation list file differs from the list in use, which may lack revocations. */
  private volatile boolean revocationListStale;

  /** A look at the files that has not begun, or null. */
  private @Nullable CompletableFuture<@Nullable Void> next;

  private CertificateContents contents;
  private String complaint = "";

  private Certificates(
      TlsFiles files,
      @Nullable String name,
      Watcher watcher,
      int readTimeoutMillis,
      InstantSource clock,
      CertificateContents contents,
      CurrentCertificates current) {
    this.files = files;
    this.name = name;
    this.watcher = watcher;
    this.readTimeoutMillis = readTimeoutMillis;
    this.clock = clock;
    this.contents = contents;
    this.current = current;
    this.reader =
        Executors.newSingleThreadExecutor(task -> {
          Thread thread = new Thread(task, "balsa-certificates");
          thread.setDaemon(true);
          return thread;
        });
  }

  /**
   * Reads the files.
   *
   * @param name that the own certificate must bear among its URIs, or null for any
   * @throws CertificateFilesException if they cannot be used
   */
  public static Certificates load(TlsFiles files, @Nullable String name, Watcher watcher)
      throws CertificateFilesException {
    return load(files, name, watcher, DEFAULT_READ_TIMEOUT_MILLIS);
  }

  /** As {@link #load(TlsFiles, String, Watcher)}, with the given timeout for {@link #fresh}. */
  public static Certificates load(
      TlsFiles files, @Nullable String name, Watcher watcher, int readTimeoutMillis)
      throws CertificateFilesException {
    return load(files, name, watcher, readTimeoutMillis, InstantSource.system());
  }

  /** As {@link #load(TlsFiles, String, Watcher, int)}, by a clock. */
  static Certificates load(
      TlsFiles files,
      @Nullable String name,
      Watcher watcher,
      int readTimeoutMillis,
      InstantSource clock)
      throws CertificateFilesException {
    CertificateContents contents = CertificateContents.read(files);
    CurrentCertificates current = contents.use(name, clock);
    return new Certificates(files, name, watcher, readTimeoutMillis, clock, contents, current);
  }

  /** The certificates in use. */
  public CurrentCertificates current() {
    return current;
  }

  /**
   * Reads the files again, then hands over the certificates in use. If the files cannot be read
   * within the read timeout, hands over the old ones. If there is a revocation list and its latest
   * version cannot be used, the certificates that are handed over reject every handshake.
   *
   * @param then called once, by any thread; it must not block
   */
  public void fresh(Consumer<CurrentCertificates> then) {
    if (hangs.get()) {
      then.accept(forHandshake(true));
      return;
    }
    try {
      nextLook()
          .copy()
          .orTimeout(readTimeoutMillis, TimeUnit.MILLISECONDS)
          .whenComplete((read, late) -> {
            if (late != null && hangs.compareAndSet(false, true)) {
              watcher.kept(
                  "the files of the certificates could not be read within "
                      + readTimeoutMillis
                      + " ms; "
                      + (files.revoked() == null
                          ? "the former certificates stay in use"
                          : "new connections are rejected")
                      + " until they can");
            }
            then.accept(forHandshake(late != null));
          });
    } catch (RejectedExecutionException closed) {
      // The connection that waits for this handshake is closed as well.
    }
  }

  private CurrentCertificates forHandshake(boolean timedOut) {
    return files.revoked() != null && (timedOut || revocationListStale)
        ? current.rejecting(
            "the revocation list "
                + files.revoked()
                + " could not be loaded; see the earlier error")
        : current;
  }

  /** The next look at the files; connections that come before it begins share it. */
  private synchronized CompletableFuture<@Nullable Void> nextLook() {
    CompletableFuture<@Nullable Void> shared = next;
    if (shared == null) {
      CompletableFuture<@Nullable Void> look = new CompletableFuture<>();
      reader.execute(() -> look(look));
      next = look;
      return look;
    }
    return shared;
  }

  private void look(CompletableFuture<@Nullable Void> look) {
    synchronized (this) {
      next = null;
    }
    try {
      reread();
    } finally {
      hangs.set(false);
      look.complete(null);
    }
  }

  private void reread() {
    try {
      CertificateContents now = CertificateContents.read(files);
      if (!now.isSameAs(contents)) {
        current = now.use(name, clock);
        contents = now;
        watcher.loaded(
            "new certificates are in use; this side's is valid to "
                + current.own().getNotAfter().toInstant());
      }
      revocationListStale = false;
      complain(contents.untimely(current.own(), clock.instant()));
    } catch (CertificateFilesException e) {
      revocationListStale = !contents.hasCurrentRevocationList();
      complain(
          e.getMessage()
              + (revocationListStale
                  ? "; new connections are rejected until the revocation list can be loaded"
                  : "; the former certificates stay in use"));
    }
  }

  private void complain(String text) {
    if (!text.isEmpty() && !text.equals(complaint)) {
      watcher.kept(text);
    }
    complaint = text;
  }

  /**
   * Returns the certificates in use and starts reading the files in the background, so that a
   * caller that polls sees renewed certificates even if there is no handshake.
   */
  public CurrentCertificates poll() {
    fresh(unused -> {});
    return current;
  }

  /** Reads no more. */
  @Override
  public void close() {
    reader.shutdown();
  }
}
