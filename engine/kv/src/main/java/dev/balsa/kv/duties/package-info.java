/** The commands that a leader proposes automatically: log time ticks and compactions. */
@NullMarked
package dev.balsa.kv.duties;

import org.jspecify.annotations.NullMarked;
