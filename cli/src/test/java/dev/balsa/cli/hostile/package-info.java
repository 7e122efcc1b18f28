/**
 * A hostile client, and a second client that must still be served. Start with {@link HostileRun}.
 *
 * <p>During each attack, a second client of the attacked member repeats a put, a read of 4 MB, a
 * watch round trip, a keepalive of a 3 s lease, and a read and a health check on new connections.
 * It also logs in during {@code wrong-passwords}, and opens sessions during {@code sessions}. An
 * attack passes if:
 *
 * <ul>
 *   <li>every operation of the second client succeeds at the first attempt, within 10 s;
 *   <li>every member keeps running and has every acknowledged write, also when all are killed and
 *       restarted after the last attack;
 *   <li>the live heap of the attacked member grows by at most the memory budget plus 8 MiB. {@code
 *       jcmd} measures it with a full collection while the attack continues after the second client
 *       has finished, several times in a random attack. Within 20 s after the attack, at most those
 *       8 MiB remain, and at most 4 KiB of the objects that represent calls and connections. An
 *       attack that writes may add 24 MiB for the log and the store;
 *   <li>the attack did its work: a count of the attacker reached a goal, or {@code
 *       balsa_limit_reached_total} rose for the attacked limit. An attack runs up to 20 s longer to
 *       get there.
 * </ul>
 *
 * <p>The test prints the worst latency of each operation. {@code -Dbalsa.hostile.etcd} repeats each
 * attack against etcd for the same time, with etcd's default flags, and prints both. A full run
 * takes a few minutes per server.
 *
 * <ul>
 *   <li>{@code idle-connections}, {@code busy-connections}: keeps 4,500 connections open, without a
 *       call or with a watcher each
 *   <li>{@code slow-handshakes}: keeps 4,500 connections in the middle of the HTTP/2 preface or of
 *       an HTTP header
 *   <li>{@code streams}, {@code reset-streams}: opens streams without end; starts large reads and
 *       cancels them immediately
 *   <li>{@code unread-errors}, {@code unread-acks}, {@code unread-http}: sends calls of an unknown
 *       method, PING and SETTINGS frames, or pipelined HTTP requests, and never reads
 *   <li>{@code unfinished-requests}, {@code unfinished-http}: sends 1 MB requests without their
 *       last byte
 *   <li>{@code trailing-data}: sends 1 MB after the only request of a call
 *   <li>{@code unread-ranges}, {@code unread-json}, {@code slow-readers}: requests 4 MB ranges, and
 *       stops reading, withholds flow-control credit or reads slowly
 *   <li>{@code pinned-ranges}, {@code pinned-snapshots}: rewrites and compacts 4 MB, with one
 *       unread {@code RangeStream} or snapshot per version
 *   <li>{@code reset-compressed}: without credentials, sends a compressed message on each stream
 *       and resets it, on 150 connections
 *   <li>{@code unread-results}: sends requests of 500 KB, and withholds the flow-control credit for
 *       their short responses
 *   <li>{@code leaderless-resets}, {@code restarted-resets}: cancels puts with large metadata at a
 *       member that has lost its leader, or has had none since it started
 *   <li>{@code random}: draws gRPC and HTTP requests, metadata, compression, frames and moments of
 *       cancellation from the seed; runs longer
 *   <li>{@code tls-random}, {@code anonymous-random}, {@code leaderless-random}, {@code
 *       restarted-tls-random}: the same over TLS, without the required credentials, or without a
 *       leader
 *   <li>{@code watchers}, {@code unread-watchers}: creates watchers without end; does not read
 *       their events
 *   <li>{@code historical-watchers}: starts thousands of watchers 2,000 revisions back, and
 *       disconnects
 *   <li>{@code watch-fan-out}: writes 1 MB values for 1,000 watchers
 *   <li>{@code huge-revision}: deletes 60,000 keys in one revision, which JSON and gRPC clients
 *       watch
 *   <li>{@code expensive-reads}, {@code expensive-writes}: sends 1,000 transactions that each sort
 *       or compare 540,000 keys, and disconnects
 *   <li>{@code too-expensive-writes}: the same, with so many comparisons that the member rejects
 *       each transaction at its limit on work
 *   <li>{@code large-writes}, {@code small-writes}: keeps 48 writes of 1 MB, or 16,000 small ones,
 *       in progress
 *   <li>{@code keepalives}: renews a lease as fast as it can, on read and unread streams
 *   <li>{@code wrong-passwords}: keeps 600 logins with wrong passwords in progress
 *   <li>{@code lock-waiters}, {@code sessions}, {@code leases}, {@code keys}: creates them without
 *       end
 * </ul>
 *
 * <p>The attacker connects from 127.0.0.2, so it is a separate client. {@code
 * shared-unread-ranges}, {@code shared-large-writes}, {@code shared-wrong-passwords} and {@code
 * shared-connections} use the second client's address, as behind a NAT. The last keeps 850
 * connections with a watcher each, just below the limit of the smallest heap: an address that
 * exceeds the limit loses connections, whichever application owns them.
 *
 * <p>The quota is not divided among clients. During {@code leases} and {@code keys}, {@code
 * database space exceeded} is therefore a correct response to the second client; afterward, the
 * store must accept writes again. Without a leader, the second client only reads {@code /livez}.
 * The attacks do not use the peer port, and the heap measurements omit direct buffers.
 */
@NullMarked
package dev.balsa.cli.hostile;

import org.jspecify.annotations.NullMarked;
