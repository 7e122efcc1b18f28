/** Sends the same random requests to a real etcd and to Balsa, and demands equal answers. */
@NullMarked
package dev.balsa.server.comparison;

import org.jspecify.annotations.NullMarked;
