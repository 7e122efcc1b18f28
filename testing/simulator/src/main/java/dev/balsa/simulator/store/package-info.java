/**
 * Clients of the store's history, watches, leases and users, each with the checks of the promises
 * that it relies on.
 */
@NullMarked
package dev.balsa.simulator.store;

import org.jspecify.annotations.NullMarked;
