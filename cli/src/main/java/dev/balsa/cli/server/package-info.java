/** The {@code balsa etcd} command: turns flags into a running server. */
@NullMarked
package dev.balsa.cli.server;

import org.jspecify.annotations.NullMarked;
