/** The parts of a member, and the data that they keep in its directory. */
@NullMarked
package dev.balsa.member;

import org.jspecify.annotations.NullMarked;
