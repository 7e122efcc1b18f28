/** Listings of a log for people. */
@NullMarked
package dev.balsa.log.listing;

import org.jspecify.annotations.NullMarked;
