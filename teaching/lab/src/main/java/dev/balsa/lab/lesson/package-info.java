/** The additional behaviour and texts of a lab node, so that people can follow it. */
@NullMarked
package dev.balsa.lab.lesson;

import org.jspecify.annotations.NullMarked;
