/** Tests of a member's components. */
@NullMarked
package dev.balsa.internal.member;

import org.jspecify.annotations.NullMarked;
