/** Hashes that find members with different states. */
@NullMarked
package dev.balsa.node.divergence;

import org.jspecify.annotations.NullMarked;
