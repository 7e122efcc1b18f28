/**
 * Real members in surroundings that do not help: little memory, few descriptors, a console that is
 * never read, no locale, odd names, a checkout that may not be written. Run from its source by
 * {@code bin/hostile-surroundings}, so it uses nothing but the JDK.
 */
@NullMarked
package dev.balsa.launcher.hostile;

import org.jspecify.annotations.NullMarked;
