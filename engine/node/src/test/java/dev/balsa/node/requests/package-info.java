/** Tests of request tracking. */
@NullMarked
package dev.balsa.node.requests;

import org.jspecify.annotations.NullMarked;
