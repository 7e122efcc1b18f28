/**
 * A workload of random legal requests, which must not stop a member.
 *
 * <p>The seed determines a series of phases. Each phase chooses the sizes of keys and values, from
 * empty to the request limit; the number of keys and of clients; the share of JSON; whether all
 * keys have one lease; and a few kinds of requests, from transactions and compactions to snapshots
 * and thousands of watchers. Half of the streams are read slowly or not at all. A quarter of the
 * phases fill the store, which an operator then frees. Faults are up to 30 s apart, and all members
 * are killed and restarted at the end.
 *
 * <p>The run fails if a member exits, logs that it is out of memory, does not restart, or has a
 * different hash than the others; if a write of the checked clients is lost or a read is stale; if
 * a response contains a value that no client wrote; or if neither a fault nor a limit explains an
 * error. It also fails unless every kind of request has succeeded and the store was full and
 * recovered. It prints the counts by kind and by error. Authentication and TLS are off.
 */
@NullMarked
package dev.balsa.cli.random;

import org.jspecify.annotations.NullMarked;
