/** Balsa's own operations: status, diagnosis, membership, snapshots and events. */
@NullMarked
package dev.balsa.server.admin;

import org.jspecify.annotations.NullMarked;
