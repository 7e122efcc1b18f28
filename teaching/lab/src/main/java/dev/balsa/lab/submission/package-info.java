/** Creates and verifies lab submissions. */
@NullMarked
package dev.balsa.lab.submission;

import org.jspecify.annotations.NullMarked;
