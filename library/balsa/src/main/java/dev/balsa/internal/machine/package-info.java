/** Support for application state machines that run alongside the store. */
@NullMarked
package dev.balsa.internal.machine;

import org.jspecify.annotations.NullMarked;
