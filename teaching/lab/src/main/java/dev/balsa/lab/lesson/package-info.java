/** Behavior and messages that a lab node adds to make log repair easy to follow. */
@NullMarked
package dev.balsa.lab.lesson;

import org.jspecify.annotations.NullMarked;
