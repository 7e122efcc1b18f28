package dev.balsa.node.agents;

import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.StateFiles;
import dev.balsa.node.FileJob;

/**
 * A job that the applier has passed to the snapshotter.
 *
 * @param job the job
 * @param scope the state to which it belongs
 * @param input the pin on the files that it may read, which the snapshotter closes
 * @param endsPause whether the applier cannot continue without this job
 */
public record SubmittedJob(FileJob job, Scope scope, StateFiles.Pin input, boolean endsPause) {
  /** The time between two restores, during which each job builds on the results of earlier ones. */
  public static final class Scope {
    private FileList list;
    private volatile boolean abandoned;

    /** Creates a scope that starts with the files of a restored snapshot. */
    public Scope(FileList list) {
      this.list = list;
    }

    /** Returns the files after the last completed job. Confined to the snapshotter. */
    public FileList list() {
      return list;
    }

    /** Records the result of a job. Confined to the snapshotter. */
    public void setList(FileList newList) {
      list = newList;
    }

    /** Cancels all jobs (rule F6). Must be called before the files are released. Thread-safe. */
    public void abandon() {
      abandoned = true;
    }

    /** Returns whether the jobs have been canceled. Thread-safe. */
    public boolean isAbandoned() {
      return abandoned;
    }
  }
}
