/** Tests of the lab's checks. */
@NullMarked
package dev.balsa.lab.code;

import org.jspecify.annotations.NullMarked;
