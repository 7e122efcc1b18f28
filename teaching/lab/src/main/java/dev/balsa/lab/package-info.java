/** The lab commands, which inject faults into a running cluster and record the results. */
@NullMarked
package dev.balsa.lab;

import org.jspecify.annotations.NullMarked;
