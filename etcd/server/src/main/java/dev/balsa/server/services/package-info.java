/** The services of the client port: keys and values, members, health, events and metrics. */
@NullMarked
package dev.balsa.server.services;

import org.jspecify.annotations.NullMarked;
