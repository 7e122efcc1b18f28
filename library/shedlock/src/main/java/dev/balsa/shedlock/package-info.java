/** Provides a ShedLock lock provider on a member or a client. */
@NullMarked
package dev.balsa.shedlock;

import org.jspecify.annotations.NullMarked;
