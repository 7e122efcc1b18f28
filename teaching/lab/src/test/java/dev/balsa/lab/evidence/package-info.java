/** Tests of the lab report. */
@NullMarked
package dev.balsa.lab.evidence;

import org.jspecify.annotations.NullMarked;
