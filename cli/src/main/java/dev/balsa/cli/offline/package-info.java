/** Commands that read or modify a member's files directly. */
@NullMarked
package dev.balsa.cli.offline;

import org.jspecify.annotations.NullMarked;
