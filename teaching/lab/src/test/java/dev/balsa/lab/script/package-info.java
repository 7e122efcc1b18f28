/** Tests of the scripted lab steps. */
@NullMarked
package dev.balsa.lab.script;

import org.jspecify.annotations.NullMarked;
