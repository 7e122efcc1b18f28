/** Loads that could exhaust the memory of a member, against a real {@code balsa etcd} process. */
@NullMarked
package dev.balsa.bench.memory;

import org.jspecify.annotations.NullMarked;
