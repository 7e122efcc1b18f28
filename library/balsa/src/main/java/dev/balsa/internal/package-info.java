/** The implementation of the API. This package and its subpackages may change in any release. */
@NullMarked
package dev.balsa.internal;

import org.jspecify.annotations.NullMarked;
