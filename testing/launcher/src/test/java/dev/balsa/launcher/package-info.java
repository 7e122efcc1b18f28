/** Tests of {@code ./balsa}, {@code ./mvnw} and the scripts that they call. */
@NullMarked
package dev.balsa.launcher;

import org.jspecify.annotations.NullMarked;
