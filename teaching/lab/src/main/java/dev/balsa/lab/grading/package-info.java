/** Grades a class: finds the uploads in a bulk download, checks them, and prints the table. */
@NullMarked
package dev.balsa.lab.grading;

import org.jspecify.annotations.NullMarked;
