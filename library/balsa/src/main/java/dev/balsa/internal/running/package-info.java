/** The components of a running member, real or simulated, and operations on its node. */
@NullMarked
package dev.balsa.internal.running;

import org.jspecify.annotations.NullMarked;
