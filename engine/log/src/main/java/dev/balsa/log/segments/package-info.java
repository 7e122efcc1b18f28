/** The log's file format: records grouped into batches, and batches into segments. */
@NullMarked
package dev.balsa.log.segments;

import org.jspecify.annotations.NullMarked;
