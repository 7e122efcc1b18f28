package dev.balsa.kv.requests;

/**
 * The first command of a cluster that was restored from a backup. It raises the revision and
 * compacts the history there, so that every watcher lists anew and no revision comes twice. It
 * drops the alarms, tokens and member attributes of the former cluster, and gives leases their full
 * time again. The answer is a {@link dev.balsa.kv.responses.RevisionResponse}.
 */
public record RestoreRequest() implements ControlRequest {
  /** How much the revision rises: more than a day of 10,000 writes a second after the backup. */
  public static final long REVISION_BUMP = 1_000_000_000;
}
