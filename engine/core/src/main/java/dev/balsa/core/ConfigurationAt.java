package dev.balsa.core;

/**
 * A configuration and its position in the log.
 *
 * @param index the index of the entry or snapshot that contains it; 0 for the initial configuration
 */
public record ConfigurationAt(long index, Configuration configuration) {}
