/** Backup and restore for applications that embed Balsa. */
@NullMarked
package dev.balsa.internal.backup;

import org.jspecify.annotations.NullMarked;
