/**
 * Writing clients that record their writes, and compare them with the state after nodes were
 * killed.
 */
@NullMarked
package dev.balsa.lab.load;

import org.jspecify.annotations.NullMarked;
