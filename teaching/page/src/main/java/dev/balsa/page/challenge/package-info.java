/**
 * "Break Raft": challenges that each remove one rule from the core. This package runs in the
 * browser and, for grading, in an isolated class loader, in both cases on the weakened core that
 * the page's build compiles. On the shipped core, removing a rule has no effect.
 */
@NullMarked
package dev.balsa.page.challenge;

import org.jspecify.annotations.NullMarked;
