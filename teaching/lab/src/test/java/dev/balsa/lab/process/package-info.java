/** Tests of process management. */
@NullMarked
package dev.balsa.lab.process;

import org.jspecify.annotations.NullMarked;
