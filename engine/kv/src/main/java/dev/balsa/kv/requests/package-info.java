/** Requests to the store, modeled on etcd's KV service. */
@NullMarked
package dev.balsa.kv.requests;

import org.jspecify.annotations.NullMarked;
