/**
 * Transcripts, from which the runs of a lab's nodes can be repeated: the events of each turn of the
 * core, and a digest of its effects.
 */
@NullMarked
package dev.balsa.lab.transcript;

import org.jspecify.annotations.NullMarked;
