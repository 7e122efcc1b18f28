/** Tests of the server command. */
@NullMarked
package dev.balsa.cli.server;

import org.jspecify.annotations.NullMarked;
