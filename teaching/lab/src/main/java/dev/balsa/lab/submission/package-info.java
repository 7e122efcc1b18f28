/** Handing in the lab: the archive, and its checks. */
@NullMarked
package dev.balsa.lab.submission;

import org.jspecify.annotations.NullMarked;
