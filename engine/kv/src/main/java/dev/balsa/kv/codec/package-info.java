/** The binary encodings of commands, responses and snapshots. */
@NullMarked
package dev.balsa.kv.codec;

import org.jspecify.annotations.NullMarked;
