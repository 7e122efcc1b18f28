/** Tests of {@code ./balsa}, {@code ./mvnw} and the scripts that they call. */
@NullMarked
package dev.balsa.cli.launcher;

import org.jspecify.annotations.NullMarked;
