/** Tests of the commands that operate on a member's files. */
@NullMarked
package dev.balsa.cli.offline;

import org.jspecify.annotations.NullMarked;
