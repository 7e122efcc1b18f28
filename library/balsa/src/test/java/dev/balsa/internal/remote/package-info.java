/** Tests of the client. */
@NullMarked
package dev.balsa.internal.remote;

import org.jspecify.annotations.NullMarked;
