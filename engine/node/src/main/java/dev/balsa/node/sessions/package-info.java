/**
 * Client sessions, which ensure that a command is applied only once even if the client resends it
 * (dissertation §6.3).
 */
@NullMarked
package dev.balsa.node.sessions;

import org.jspecify.annotations.NullMarked;
