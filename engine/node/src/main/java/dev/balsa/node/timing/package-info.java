/** Duration histograms for a member's metrics. */
@NullMarked
package dev.balsa.node.timing;

import org.jspecify.annotations.NullMarked;
