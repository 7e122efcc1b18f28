/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.node.agents;

import org.jspecify.annotations.NullMarked;
