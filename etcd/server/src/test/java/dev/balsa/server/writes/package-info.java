/** Tests of the admission of writes. */
@NullMarked
package dev.balsa.server.writes;

import org.jspecify.annotations.NullMarked;
