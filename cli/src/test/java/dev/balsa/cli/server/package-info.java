/** Tests of the command with etcd's flags. */
@NullMarked
package dev.balsa.cli.server;

import org.jspecify.annotations.NullMarked;
