/** The immutable state of users, roles and tokens, and the rules for changing it. */
@NullMarked
package dev.balsa.kv.auth;

import org.jspecify.annotations.NullMarked;
