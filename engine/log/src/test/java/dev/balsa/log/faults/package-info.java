/** An in-memory disk that injects power failures, torn writes, I/O errors, and corruption. */
@NullMarked
package dev.balsa.log.faults;

import org.jspecify.annotations.NullMarked;
