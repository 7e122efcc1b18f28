/** Tests of the key index. */
@NullMarked
package dev.balsa.kv.keys;

import org.jspecify.annotations.NullMarked;
