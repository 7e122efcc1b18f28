/** Tests of the package of the same name. */
@NullMarked
package dev.balsa.lab.evidence;

import org.jspecify.annotations.NullMarked;
