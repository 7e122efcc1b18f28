/**
 * The command-line interface. Each subcommand is a class that parses its options and delegates to
 * the module that does the work.
 */
@NullMarked
package dev.balsa.cli;

import org.jspecify.annotations.NullMarked;
