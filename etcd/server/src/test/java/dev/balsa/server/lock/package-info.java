/** Tests of the lock services. */
@NullMarked
package dev.balsa.server.lock;

import org.jspecify.annotations.NullMarked;
