/** The requests that a member proposes by itself, such as the expiration of a lease. */
@NullMarked
package dev.balsa.internal.duties;

import org.jspecify.annotations.NullMarked;
