/** Tests of the mirror files and the console log. */
@NullMarked
package dev.balsa.lab.nodefiles;

import org.jspecify.annotations.NullMarked;
