/** The components of an embedded member, and their startup and shutdown. */
@NullMarked
package dev.balsa.member;

import org.jspecify.annotations.NullMarked;
