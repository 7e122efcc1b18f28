/** etcd's Maintenance service. */
@NullMarked
package dev.balsa.server.maintenance;

import org.jspecify.annotations.NullMarked;
