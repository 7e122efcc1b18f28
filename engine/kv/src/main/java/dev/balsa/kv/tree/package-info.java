/** A persistent B+tree, ordered by key, whose root is a snapshot. */
@NullMarked
package dev.balsa.kv.tree;

import org.jspecify.annotations.NullMarked;
