/**
 * The requirements of the lab, line by line: each check is a small record that judges the facts it
 * gets.
 */
@NullMarked
package dev.balsa.lab.check;

import org.jspecify.annotations.NullMarked;
