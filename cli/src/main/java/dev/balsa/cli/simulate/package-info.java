/** Commands that simulate clusters, inject faults and check histories. */
@NullMarked
package dev.balsa.cli.simulate;

import org.jspecify.annotations.NullMarked;
