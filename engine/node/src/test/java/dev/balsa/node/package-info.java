/**
 * Tests of the node: single agents and whole clusters stepped manually, and clusters with real
 * threads and files.
 */
@NullMarked
package dev.balsa.node;

import org.jspecify.annotations.NullMarked;
