package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Mistakes in leases, watches, old revisions, transactions and users. */
final class MutantsOfStore {
  private static final String KV = "engine/kv/src/main/java/dev/balsa/kv/";

  private MutantsOfStore() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "M45",
              "late tick of a past leader counts once more",
              KV + "ControlChanges.java",
              "tick.fromMillis() + tick.elapsedMillis()",
              "before.logTimeMillis() + tick.elapsedMillis()"),
          usual(
              "KV1",
              "lease pays for time before its renewal",
              KV + "Lease.java",
              "1000 * ttlSeconds + TickRequest.ELAPSED_MILLIS_MAX",
              "1000 * ttlSeconds"),
          usual(
              "KV2",
              "leader counts a whole pause in one tick",
              KV + "duties/Ticks.java",
              "/ MILLI, TickRequest.ELAPSED_MILLIS_MAX)",
              "/ MILLI, Long.MAX_VALUE)"),
          usual(
              "KV3",
              "lost tick is never replaced",
              KV + "duties/Ticks.java",
              "nowNanos - proposedNanos >= RETRY_MILLIS * MILLI",
              "false"),
          usual(
              "KV4",
              "leases that end together share a revision",
              KV + "ControlChanges.java",
              "draft.endRevision();",
              ""),
          usual(
              "KV5",
              "event lost when a watcher falls behind (etcd 17529)",
              KV + "watch/WatchHub.java",
              "move(watcher, changes.getFirst().revision());",
              "move(watcher, changes.getFirst().revision() + 1);"),
          usual(
              "KV6",
              "progress notice before the events (etcd 15220)",
              KV + "watch/WatchHub.java",
              "watcher.state == State.SYNCED && watcher.next - 1",
              "watcher.next - 1"),
          usual(
              "KV7",
              "progress notice below the first revision (etcd 20221)",
              KV + "watch/WatchHub.java",
              " && watcher.next - 1 <= dispatched",
              ""),
          usual(
              "KV8",
              "batch ends within a revision",
              KV + "watch/HistoryBatch.java",
              "if (wanted.test(change))",
              "if (read <= limits.batchChangesMax() && wanted.test(change))"),
          usual(
              "KV9",
              "watch refused at the revision of the compaction",
              KV + "watch/WatchHub.java",
              "watcher.next < view.compactRevision()",
              "watcher.next <= view.compactRevision()"),
          usual(
              "KV10",
              "snapshot hides a gap from watchers",
              KV + "watch/WatchHub.java",
              "Math.max(watcher.next, missed)",
              "Math.max(watcher.next, dispatched + 1)"),
          usual(
              "KV11",
              "member that is behind sends events again",
              KV + "watch/Watcher.java",
              "change.revision() >= next && ",
              ""),
          usual(
              "KV12",
              "old revision shows keys that came later",
              KV + "OldRevisions.java",
              "undone = undone.without(change.key());",
              ""),
          usual(
              "KV13",
              "read refused at the revision of the compaction",
              KV + "OldRevisions.java",
              "revision < etcdCompactRevision(view)",
              "revision <= etcdCompactRevision(view)"),
          usual(
              "KV14",
              "one compare that holds is enough",
              KV + "Changes.java",
              "allMatch(this::holds)",
              "anyMatch(this::holds)"),
          usual(
              "KV15",
              "token outlives its password",
              KV + "auth/AuthChanges.java",
              "state.tokens().withoutUser(user.name())",
              "state.tokens()"),
          usual(
              "KV16",
              "right to read permits writes",
              KV + "auth/Role.java",
              "merged(this.permissions, Permission.Type.WRITE)",
              "readable"));
}
