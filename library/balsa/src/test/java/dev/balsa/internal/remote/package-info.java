/** Tests of a member's components. */
@NullMarked
package dev.balsa.internal.remote;

import org.jspecify.annotations.NullMarked;
