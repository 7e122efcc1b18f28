/** Tests of users, roles, tokens and permissions. */
@NullMarked
package dev.balsa.kv.auth;

import org.jspecify.annotations.NullMarked;
