/** Tests of a state with files. */
@NullMarked
package dev.balsa.node.statefiles;

import org.jspecify.annotations.NullMarked;
