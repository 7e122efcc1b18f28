/** Tests of the package of the same name. */
@NullMarked
package dev.balsa.lab.replay;

import org.jspecify.annotations.NullMarked;
