/** A client of a Balsa or etcd cluster, independent of the network protocol. */
@NullMarked
package dev.balsa.internal.remote;

import org.jspecify.annotations.NullMarked;
