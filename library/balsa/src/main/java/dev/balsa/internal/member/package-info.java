/** The components of an embedded member, and their startup and shutdown. */
@NullMarked
package dev.balsa.internal.member;

import org.jspecify.annotations.NullMarked;
