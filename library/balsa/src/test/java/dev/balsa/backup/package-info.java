/** Tests of backup and restore. */
@NullMarked
package dev.balsa.backup;

import org.jspecify.annotations.NullMarked;
