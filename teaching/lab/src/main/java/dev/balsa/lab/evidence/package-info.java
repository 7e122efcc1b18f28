/** The report of the lab: one page for people, with pictures drawn from the recorded run. */
@NullMarked
package dev.balsa.lab.evidence;

import org.jspecify.annotations.NullMarked;
