/**
 * Tests of programs that use Balsa: members with simulated disks, network and clocks, and the real
 * library on top of them.
 */
@NullMarked
package dev.balsa.testkit;

import org.jspecify.annotations.NullMarked;
