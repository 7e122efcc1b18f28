/** Backup and restore for applications that embed Balsa. */
@NullMarked
package dev.balsa.backup;

import org.jspecify.annotations.NullMarked;
