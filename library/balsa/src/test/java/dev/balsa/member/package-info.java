/** Tests of a member's components. */
@NullMarked
package dev.balsa.member;

import org.jspecify.annotations.NullMarked;
