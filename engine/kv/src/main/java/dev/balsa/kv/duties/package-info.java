/** The commands that a leader proposes on its own: ticks of log time, and compactions. */
@NullMarked
package dev.balsa.kv.duties;

import org.jspecify.annotations.NullMarked;
