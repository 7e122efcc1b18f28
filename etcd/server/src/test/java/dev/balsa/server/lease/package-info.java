/** Tests of the lease services. */
@NullMarked
package dev.balsa.server.lease;

import org.jspecify.annotations.NullMarked;
