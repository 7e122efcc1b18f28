/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.node.requests;

import org.jspecify.annotations.NullMarked;
