package dev.balsa.node.statefiles;

/**
 * The state files of a member.
 *
 * @param files the number of files of the latest snapshot
 * @param sizeBytes their total size
 * @param unlistedBytes the size of the other files, which are unfinished or obsolete
 * @param writtenBytes the number of bytes that jobs have written since the node started
 * @param pauses the number of times the applier has had to wait for jobs
 * @param pausedMillis the duration of the current wait, or -1 if there is none
 */
public record StateFileStats(
    int files,
    long sizeBytes,
    long unlistedBytes,
    long writtenBytes,
    long pauses,
    long pausedMillis) {}
