/** Starts and stops a member, embedded or in a server: opens its data and joins its components. */
@NullMarked
package dev.balsa.internal.member;

import org.jspecify.annotations.NullMarked;
