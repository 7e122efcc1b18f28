/** A ShedLock lock provider backed by an embedded member. */
@NullMarked
package dev.balsa.shedlock;

import org.jspecify.annotations.NullMarked;
