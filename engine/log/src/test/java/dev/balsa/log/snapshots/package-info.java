/** Tests of content-defined chunking. */
@NullMarked
package dev.balsa.log.snapshots;

import org.jspecify.annotations.NullMarked;
