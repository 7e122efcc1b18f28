/** The requests that a member proposes without a client, such as the expiration of a lease. */
@NullMarked
package dev.balsa.internal.duties;

import org.jspecify.annotations.NullMarked;
