/** Tests of the whole code base: layers, package cycles, the purity of the core, and the docs. */
@NullMarked
package dev.balsa.architecture;

import org.jspecify.annotations.NullMarked;
