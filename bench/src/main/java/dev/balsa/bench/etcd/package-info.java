/** Compares {@code balsa etcd} with etcd under the same load. */
@NullMarked
package dev.balsa.bench.etcd;

import org.jspecify.annotations.NullMarked;
