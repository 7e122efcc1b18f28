/** The backend of an embedded member, which uses the node and the store of its own process. */
@NullMarked
package dev.balsa.internal.local;

import org.jspecify.annotations.NullMarked;
