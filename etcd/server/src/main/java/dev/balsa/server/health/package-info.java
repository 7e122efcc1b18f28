/** Health checks over HTTP and gRPC. */
@NullMarked
package dev.balsa.server.health;

import org.jspecify.annotations.NullMarked;
