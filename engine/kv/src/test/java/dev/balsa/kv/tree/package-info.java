/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.kv.tree;

import org.jspecify.annotations.NullMarked;
