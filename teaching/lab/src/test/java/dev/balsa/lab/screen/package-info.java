/** Tests of the terminal user interface. */
@NullMarked
package dev.balsa.lab.screen;

import org.jspecify.annotations.NullMarked;
