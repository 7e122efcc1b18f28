/** The lease of a member and the keys on it, from which the recipes are made. */
@NullMarked
package dev.balsa.recipes.holds;

import org.jspecify.annotations.NullMarked;
