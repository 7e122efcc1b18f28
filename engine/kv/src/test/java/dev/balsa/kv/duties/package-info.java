/** Tests of the duties of a leader. */
@NullMarked
package dev.balsa.kv.duties;

import org.jspecify.annotations.NullMarked;
