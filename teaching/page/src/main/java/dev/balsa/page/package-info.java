/**
 * Builds the lesson's page: the core with the switches of Break Raft, translated to JavaScript, and
 * the files of {@code src/main/page}, joined into one document that needs no network.
 */
@NullMarked
package dev.balsa.page;

import org.jspecify.annotations.NullMarked;
