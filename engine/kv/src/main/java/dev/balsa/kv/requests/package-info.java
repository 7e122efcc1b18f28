/** The requests to the store, in the shapes of etcd's KV service. */
@NullMarked
package dev.balsa.kv.requests;

import org.jspecify.annotations.NullMarked;
