/** Tests of a state with files. */
@NullMarked
package dev.balsa.node.files;

import org.jspecify.annotations.NullMarked;
