package dev.balsa.cli.output;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.internal.member.MemberAssembly;
import dev.balsa.kv.requests.KvError;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.backup.CorruptBackupException;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.node.RequestException;
import dev.balsa.server.ExitCode;
import dev.balsa.server.MemberStoppedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a command cannot continue. The message states what failed, where, and what to do
 * next.
 */
public final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Advice for when no member responds. A TLS mismatch can look like any closed connection. */
  public static final String TLS_ADVICE =
      " If the members use TLS, check --cacert, --cert and --key.";

  private final ExitCode code;
  private final Faq faq;

  public Failure(ExitCode code, Faq faq, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
    this.faq = faq;
  }

  /** Creates a failure that refers to the FAQ section for the exit code. */
  public Failure(ExitCode code, String message) {
    this(code, Faq.of(code), message, null);
  }

  public ExitCode code() {
    return code;
  }

  public Faq faq() {
    return faq;
  }

  public String text() {
    return String.valueOf(getMessage());
  }

  /** Converts an exception to a user-facing failure. */
  public static Failure of(Throwable thrown) {
    return switch (thrown) {
      case Failure failure -> failure;
      case BalsaStartException rejected -> start(rejected);
      case ClientException.NotDone nothing ->
          make(
              ExitCode.UNAVAILABLE,
              nothing,
              "The request was not executed: "
                  + String.valueOf(nothing.getMessage()).replace("etcdserver: ", "")
                  + ". Try again, or specify other members with --endpoints."
                  + (nothing.responded() ? "" : TLS_ADVICE));
      case ClientException.Unknown unknown ->
          make(
              ExitCode.UNKNOWN,
              unknown,
              sentence(unknown)
                  + " The outcome is unknown; read the current state before retrying.");
      case ClientException.ResponseLost done ->
          make(
              ExitCode.UNKNOWN,
              done,
              sentence(done) + " Read the current state instead of retrying.");
      case ClientException.Rejected rejected ->
          new Failure(
              ExitCode.FAILED,
              Faq.REJECTED,
              "Rejected: "
                  + sentence(rejected).replaceFirst("(?i)^(balsa|etcdserver): ", "")
                  + " No changes were made."
                  + (KvError.USER_EMPTY.text().equals(rejected.getMessage())
                      ? " Log in with --user NAME:PASSWORD."
                      : ""),
              rejected);
      case RequestException.NotDone nothing ->
          make(ExitCode.UNAVAILABLE, nothing, sentence(nothing));
      case RequestException.Unknown unknown -> make(ExitCode.UNKNOWN, unknown, sentence(unknown));
      case MemberStoppedException stopped -> stopped(stopped.member(), stopped.reason());
      case IllegalArgumentException wrong -> make(ExitCode.USAGE, wrong, sentence(wrong));
      case UncheckedIOException wrapped -> io(Objects.requireNonNull(wrapped.getCause()));
      case IOException io -> io(io);
      default ->
          new Failure(
              ExitCode.FAILED,
              Faq.UNEXPECTED,
              "Unexpected error: " + thrown + ". Run again with BALSA_DEBUG=1 for a stack trace.",
              thrown);
    };
  }

  /** Returns the failure for a running member that stopped unexpectedly. */
  public static Failure stopped(long member, Throwable cause) {
    ExitCode code = ExitCode.stopped(cause);
    if (code == ExitCode.USAGE) {
      Throwable reason = Objects.requireNonNullElse(cause.getCause(), cause);
      return new Failure(
          code,
          Faq.STORE_FULL,
          "Member " + member + " cannot run: " + reason.getMessage() + ".",
          cause);
    }
    return make(
        code,
        cause,
        code == ExitCode.DIVERGED || code == ExitCode.REMOVED
            ? sentence(cause)
            : "Member " + member + " failed and has stopped: " + cause.getMessage());
  }

  private static Failure start(BalsaStartException rejected) {
    ExitCode code = ExitCode.of(rejected.kind());
    Faq faq =
        switch (rejected.kind()) {
          case ADDRESS_UNUSABLE -> Faq.ADDRESS_UNUSABLE;
          case DIRECTORY_UNUSABLE -> Faq.DIRECTORY;
          case INVALID_CERTIFICATES -> Faq.CERTIFICATES;
          default -> Faq.of(code);
        };
    return new Failure(code, faq, sentence(rejected), rejected);
  }

  private static Failure io(IOException io) {
    return switch (io) {
      case CorruptBackupException corrupt -> make(ExitCode.CORRUPT, corrupt, sentence(corrupt));
      case UnsupportedFormatException format ->
          make(ExitCode.UNSUPPORTED_FORMAT, format, sentence(format));
      case DataDirectoryException unusable -> start(MemberAssembly.startFailure(unusable));
      case BindException busy -> make(ExitCode.ADDRESS_BUSY, busy, sentence(busy));
      case CertificateFilesException unusable ->
          new Failure(ExitCode.USAGE, Faq.CERTIFICATES, sentence(unusable), unusable);
      case NoSuchFileException missing ->
          new Failure(
              ExitCode.USAGE,
              Faq.DIRECTORY,
              "No such file or directory: " + missing.getFile() + ". Check the path.",
              missing);
      case AccessDeniedException denied ->
          new Failure(
              ExitCode.USAGE,
              Faq.DIRECTORY,
              "Permission denied: " + denied.getFile() + ". Check its owner and permissions.",
              denied);
      default -> make(ExitCode.FAILED, io, sentence(io));
    };
  }

  private static Failure make(ExitCode code, Throwable cause, String message) {
    return new Failure(code, Faq.of(code), message, cause);
  }

  /** Keeps the case of the first word, which may be the name of a file or a key. */
  private static String sentence(Throwable thrown) {
    String message = thrown.getMessage();
    String text = message == null || message.isBlank() ? thrown.toString() : message.strip();
    return text.endsWith(".") || text.endsWith("!") ? text : text + ".";
  }
}
