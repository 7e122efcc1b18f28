/** A workload of random legal requests, which must not stop a member. */
@NullMarked
package dev.balsa.cli.random;

import org.jspecify.annotations.NullMarked;
