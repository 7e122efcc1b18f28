/** Tests of client sessions. */
@NullMarked
package dev.balsa.node.sessions;

import org.jspecify.annotations.NullMarked;
