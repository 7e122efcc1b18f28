/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.node.snapshots;

import org.jspecify.annotations.NullMarked;
