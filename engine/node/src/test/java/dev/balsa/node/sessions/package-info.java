/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.node.sessions;

import org.jspecify.annotations.NullMarked;
