/** Backup and restore for programs that embed Balsa. */
@NullMarked
package dev.balsa.backup;

import org.jspecify.annotations.NullMarked;
