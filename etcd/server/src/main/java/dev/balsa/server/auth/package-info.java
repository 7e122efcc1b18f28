/** Passwords, tokens and etcd's Auth service: how a network client proves who it is. */
@NullMarked
package dev.balsa.server.auth;

import org.jspecify.annotations.NullMarked;
