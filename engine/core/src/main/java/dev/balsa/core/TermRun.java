package dev.balsa.core;

/**
 * A run of consecutive log entries with the same term.
 *
 * @param term the term
 * @param firstIndex the index of the first entry in the run
 */
public record TermRun(long term, long firstIndex) {}
