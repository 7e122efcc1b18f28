/** The options of an embedded member, and the validation of their values. */
@NullMarked
package dev.balsa.internal.builder;

import org.jspecify.annotations.NullMarked;
