/** Tests of submission checks and course profiles. */
@NullMarked
package dev.balsa.lab.submission;

import org.jspecify.annotations.NullMarked;
