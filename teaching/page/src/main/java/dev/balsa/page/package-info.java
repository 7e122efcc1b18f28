/**
 * Builds the lesson page: a single offline document that contains the files in {@code
 * src/main/page} and the core, with the Break Raft switches, translated to JavaScript.
 */
@NullMarked
package dev.balsa.page;

import org.jspecify.annotations.NullMarked;
