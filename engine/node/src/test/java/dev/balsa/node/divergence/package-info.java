/** Tests of divergence detection. */
@NullMarked
package dev.balsa.node.divergence;

import org.jspecify.annotations.NullMarked;
