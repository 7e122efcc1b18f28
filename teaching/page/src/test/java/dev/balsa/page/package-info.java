/** Tests of the page's bundling, and of the built page in a real browser. */
@NullMarked
package dev.balsa.page;

import org.jspecify.annotations.NullMarked;
