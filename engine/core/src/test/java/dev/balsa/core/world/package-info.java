/**
 * An in-memory cluster that simulates the driver, disk and network, controlled by a seed or a
 * script.
 */
@NullMarked
package dev.balsa.core.world;

import org.jspecify.annotations.NullMarked;
