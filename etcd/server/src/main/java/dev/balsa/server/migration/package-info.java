/** etcd's snapshot files and hashes: the way from etcd to Balsa, and back. */
@NullMarked
package dev.balsa.server.migration;

import org.jspecify.annotations.NullMarked;
