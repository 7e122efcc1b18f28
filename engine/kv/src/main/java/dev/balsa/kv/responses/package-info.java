/** The responses of the store, in the shapes of etcd's KV service. */
@NullMarked
package dev.balsa.kv.responses;

import org.jspecify.annotations.NullMarked;
