/**
 * Scenarios that reproduce known bugs from other systems. The numbers, such as B01, refer to {@code
 * docs/internals/stories.md}.
 */
@NullMarked
package dev.balsa.simulator.stories;

import org.jspecify.annotations.NullMarked;
