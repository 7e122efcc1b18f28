/** Tests of log listing and verification. */
@NullMarked
package dev.balsa.log.listing;

import org.jspecify.annotations.NullMarked;
