/** Tests of backup and restore. */
@NullMarked
package dev.balsa.internal.backup;

import org.jspecify.annotations.NullMarked;
