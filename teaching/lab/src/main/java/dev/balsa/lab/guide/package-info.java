/** The interactive lab, which explains, displays and checks each step. */
@NullMarked
package dev.balsa.lab.guide;

import org.jspecify.annotations.NullMarked;
