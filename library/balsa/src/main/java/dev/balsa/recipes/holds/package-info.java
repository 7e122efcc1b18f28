/** The member's lease and the keys attached to it, on which the recipes are built. */
@NullMarked
package dev.balsa.recipes.holds;

import org.jspecify.annotations.NullMarked;
