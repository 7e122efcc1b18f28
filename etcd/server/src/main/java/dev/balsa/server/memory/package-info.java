/** The budget for all memory that clients cause a server to hold (decision 0069). */
@NullMarked
package dev.balsa.server.memory;

import org.jspecify.annotations.NullMarked;
