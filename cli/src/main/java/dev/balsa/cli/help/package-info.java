/** Help for the command line: the help command, examples, and suggestions for typos. */
@NullMarked
package dev.balsa.cli.help;

import org.jspecify.annotations.NullMarked;
