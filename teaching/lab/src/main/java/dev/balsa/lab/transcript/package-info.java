/**
 * Transcripts for replaying lab nodes: the events of each turn of the core, and a digest of its
 * effects.
 */
@NullMarked
package dev.balsa.lab.transcript;

import org.jspecify.annotations.NullMarked;
