/** The merging of event streams, recordings, and the server of the page. */
@NullMarked
package dev.balsa.lab.page;

import org.jspecify.annotations.NullMarked;
