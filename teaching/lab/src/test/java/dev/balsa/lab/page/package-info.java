/** Tests of event merging, recordings and the page server. */
@NullMarked
package dev.balsa.lab.page;

import org.jspecify.annotations.NullMarked;
