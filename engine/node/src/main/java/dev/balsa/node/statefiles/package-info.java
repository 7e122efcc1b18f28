/** Runs the jobs of a state that is stored in files. */
@NullMarked
package dev.balsa.node.statefiles;

import org.jspecify.annotations.NullMarked;
