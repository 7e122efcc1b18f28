/** Tests of the command with etcd's flags. */
@NullMarked
package dev.balsa.cli.etcd;

import org.jspecify.annotations.NullMarked;
