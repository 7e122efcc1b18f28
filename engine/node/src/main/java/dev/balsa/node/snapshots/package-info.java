/** Writing, sending and receiving snapshots (§7). */
@NullMarked
package dev.balsa.node.snapshots;

import org.jspecify.annotations.NullMarked;
