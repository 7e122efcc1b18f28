/** Clients that send requests and record the answers. */
@NullMarked
package dev.balsa.simulator.clients;

import org.jspecify.annotations.NullMarked;
