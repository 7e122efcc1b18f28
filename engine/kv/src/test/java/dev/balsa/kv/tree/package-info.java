/** Tests of the persistent trees. */
@NullMarked
package dev.balsa.kv.tree;

import org.jspecify.annotations.NullMarked;
