/** The timeouts and limits of a member, which the builder and the server's flags set. */
@NullMarked
package dev.balsa.internal.settings;

import org.jspecify.annotations.NullMarked;
