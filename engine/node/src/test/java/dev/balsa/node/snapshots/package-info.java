/** Tests of snapshots. */
@NullMarked
package dev.balsa.node.snapshots;

import org.jspecify.annotations.NullMarked;
