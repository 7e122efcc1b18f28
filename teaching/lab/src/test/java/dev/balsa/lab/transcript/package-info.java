/** Tests of the package of the same name. */
@NullMarked
package dev.balsa.lab.transcript;

import org.jspecify.annotations.NullMarked;
