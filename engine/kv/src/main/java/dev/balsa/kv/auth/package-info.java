/** Users, roles and tokens as immutable state, and the checks of permissions against it. */
@NullMarked
package dev.balsa.kv.auth;

import org.jspecify.annotations.NullMarked;
