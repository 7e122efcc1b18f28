/** The member's lease and the keys attached to it, on which the recipes are built. */
@NullMarked
package dev.balsa.internal.locks;

import org.jspecify.annotations.NullMarked;
