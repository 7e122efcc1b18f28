/** Responses from the store, modeled on etcd's KV service. */
@NullMarked
package dev.balsa.kv.responses;

import org.jspecify.annotations.NullMarked;
