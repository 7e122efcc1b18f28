/** Tests that run simulations in the JVM and in JavaScript engines. */
@NullMarked
package dev.balsa.playground;

import org.jspecify.annotations.NullMarked;
