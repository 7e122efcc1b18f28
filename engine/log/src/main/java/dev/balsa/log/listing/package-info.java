/** Offline listing and verification of a log. */
@NullMarked
package dev.balsa.log.listing;

import org.jspecify.annotations.NullMarked;
