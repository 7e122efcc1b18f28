/** Output shared by all commands: errors with exit codes, FAQ references, and tables. */
@NullMarked
package dev.balsa.cli.output;

import org.jspecify.annotations.NullMarked;
