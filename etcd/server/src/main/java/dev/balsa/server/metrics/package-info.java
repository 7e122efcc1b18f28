/** The page /metrics, with Balsa's names and with etcd's. */
@NullMarked
package dev.balsa.server.metrics;

import org.jspecify.annotations.NullMarked;
