/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.node.divergence;

import org.jspecify.annotations.NullMarked;
