/**
 * The mirror files of a lab node: human-readable views of its durable store. They are replaced
 * atomically and never used for recovery.
 */
@NullMarked
package dev.balsa.lab.nodefiles;

import org.jspecify.annotations.NullMarked;
