/** etcd's Watch service: it ties the hubs of {@link dev.balsa.kv.watch} to the event loops. */
@NullMarked
package dev.balsa.server.watch;

import org.jspecify.annotations.NullMarked;
