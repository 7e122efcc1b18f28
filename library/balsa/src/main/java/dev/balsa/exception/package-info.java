/** The exceptions of the API, all subclasses of {@link dev.balsa.exception.BalsaException}. */
@NullMarked
package dev.balsa.exception;

import org.jspecify.annotations.NullMarked;
