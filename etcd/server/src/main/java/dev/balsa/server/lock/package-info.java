/**
 * etcd's v3lock and v3election services, with the keys that etcd's clients use for the same
 * purpose.
 */
@NullMarked
package dev.balsa.server.lock;

import org.jspecify.annotations.NullMarked;
