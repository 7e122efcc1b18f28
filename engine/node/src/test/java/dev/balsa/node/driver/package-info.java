/** Tests of the node and its agents. */
@NullMarked
package dev.balsa.node.driver;

import org.jspecify.annotations.NullMarked;
