/**
 * The lab's requirements and their checks. Each check is a small record that evaluates observed
 * facts.
 */
@NullMarked
package dev.balsa.lab.check;

import org.jspecify.annotations.NullMarked;
