/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.node.turns;

import org.jspecify.annotations.NullMarked;
