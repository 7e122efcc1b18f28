/** The transcripts in which lab nodes record the moments that the report and grading need. */
@NullMarked
package dev.balsa.lab.transcript;

import org.jspecify.annotations.NullMarked;
