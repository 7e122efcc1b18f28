/** The recipes on simulated members: single faults, seeds with many, and planted bugs. */
@NullMarked
package dev.balsa.testkit.recipes;

import org.jspecify.annotations.NullMarked;
