/** Tests of the transcript format and recorder. */
@NullMarked
package dev.balsa.lab.transcript;

import org.jspecify.annotations.NullMarked;
