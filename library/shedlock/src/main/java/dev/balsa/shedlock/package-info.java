/** The locks of ShedLock, kept by an embedded member. */
@NullMarked
package dev.balsa.shedlock;

import org.jspecify.annotations.NullMarked;
