/** Classifies the types of the application's values, for the codecs and the caches. */
@NullMarked
package dev.balsa.internal.values;

import org.jspecify.annotations.NullMarked;
