/** The commands that save the data of a cluster, and begin a cluster with data. */
@NullMarked
package dev.balsa.cli.backup;

import org.jspecify.annotations.NullMarked;
