/** Tests of the lab's checks. */
@NullMarked
package dev.balsa.lab.check;

import org.jspecify.annotations.NullMarked;
