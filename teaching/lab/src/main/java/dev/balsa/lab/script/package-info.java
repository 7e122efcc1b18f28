/** The scripted lab steps: the automatic run and the demonstration of log repair. */
@NullMarked
package dev.balsa.lab.script;

import org.jspecify.annotations.NullMarked;
