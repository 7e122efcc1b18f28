/** The lab report: an HTML page with diagrams generated from the recorded run. */
@NullMarked
package dev.balsa.lab.evidence;

import org.jspecify.annotations.NullMarked;
