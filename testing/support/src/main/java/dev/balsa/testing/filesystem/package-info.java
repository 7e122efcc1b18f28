/** Crash points for code that uses {@link java.nio.file.Files}, on a file system in memory. */
@NullMarked
package dev.balsa.testing.filesystem;

import org.jspecify.annotations.NullMarked;
