/** The state machines of a program, beside the store. */
@NullMarked
package dev.balsa.machine;

import org.jspecify.annotations.NullMarked;
