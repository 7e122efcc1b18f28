/** Tests of logins and permissions at the client port. */
@NullMarked
package dev.balsa.server.auth;

import org.jspecify.annotations.NullMarked;
