/**
 * Client sessions: commands that are applied once, however often a client sends them (dissertation
 * §6.3).
 */
@NullMarked
package dev.balsa.node.sessions;

import org.jspecify.annotations.NullMarked;
