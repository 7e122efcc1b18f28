/**
 * A hostile client, and a second client that must still be served. Start with {@link HostileRun}.
 */
@NullMarked
package dev.balsa.cli.hostile;

import org.jspecify.annotations.NullMarked;
