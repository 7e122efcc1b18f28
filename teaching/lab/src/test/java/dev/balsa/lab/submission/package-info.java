/** Tests of the package of the same name. */
@NullMarked
package dev.balsa.lab.submission;

import org.jspecify.annotations.NullMarked;
