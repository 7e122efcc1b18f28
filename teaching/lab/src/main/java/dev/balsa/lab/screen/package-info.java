/** The terminal user interface: key input, text layout and the node display. */
@NullMarked
package dev.balsa.lab.screen;

import org.jspecify.annotations.NullMarked;
