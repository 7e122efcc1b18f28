/** The finished page in a real browser, and how it is joined. */
@NullMarked
package dev.balsa.page;

import org.jspecify.annotations.NullMarked;
