/** What every command prints: errors with their exit codes, pointers to the FAQ, and tables. */
@NullMarked
package dev.balsa.cli.output;

import org.jspecify.annotations.NullMarked;
