/** Fuzz targets for what the engine reads from peers and from disk. */
@NullMarked
package dev.balsa.fuzz.engine;

import org.jspecify.annotations.NullMarked;
