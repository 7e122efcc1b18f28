/** Commands that back up a cluster and create a cluster from existing data. */
@NullMarked
package dev.balsa.cli.backup;

import org.jspecify.annotations.NullMarked;
