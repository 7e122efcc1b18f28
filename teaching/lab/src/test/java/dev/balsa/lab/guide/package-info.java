/** Tests of the guided run. */
@NullMarked
package dev.balsa.lab.guide;

import org.jspecify.annotations.NullMarked;
