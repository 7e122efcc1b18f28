/** Starts, finds and stops the operating system processes of lab nodes. */
@NullMarked
package dev.balsa.lab.process;

import org.jspecify.annotations.NullMarked;
