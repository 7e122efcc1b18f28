/** A redo log that makes the writes of many groups durable with one sync. */
@NullMarked
package dev.balsa.groups.journal;

import org.jspecify.annotations.NullMarked;
