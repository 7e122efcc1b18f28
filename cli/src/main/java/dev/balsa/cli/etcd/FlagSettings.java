package dev.balsa.cli.etcd;

import dev.balsa.MemberSettings;
import dev.balsa.core.Configuration;
import dev.balsa.kv.AutoCompaction;
import dev.balsa.kv.StoreLimits;
import dev.balsa.server.config.GrpcSettings;
import dev.balsa.server.config.RateLimits;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.config.ServiceSettings;
import dev.balsa.server.config.WatchSettings;
import dev.balsa.server.limits.OpenFiles;
import java.time.Duration;
import java.util.Set;

/** Turns etcd's flags into Balsa's times and bounds. */
final class FlagSettings {
  private static final int REQUEST_MILLIS = 5_000;
  private static final int REQUEST_BYTES_MOST = 32 << 20;

  private FlagSettings() {}

  static MemberSettings member(Flags flags) {
    int election = electionMillis(flags);
    int heartbeat = flags.integer(Flag.HEARTBEAT_INTERVAL, 1, election / 3);
    MemberSettings base = MemberSettings.STANDARD.withCommandBytes(requestBytes(flags));
    StoreLimits store = base.store();
    return base.with(base.consensus().withTimes(election, heartbeat))
        .with(
            base.node()
                .withTimeouts(requestMillis(flags), base.node().timeouts().closeTimeoutMillis()))
        .with(autoCompaction(flags))
        .with(OpenFiles.fit(base.net(), OpenFiles.free()))
        .with(
            new StoreLimits(
                1 << 20,
                store.commandBytesMax(),
                store.commandBytesMax(),
                flags.integer(Flag.MAX_TXN_OPS, 1, 10_000),
                store.txnDepthMax(),
                quotaBytes(flags, Runtime.getRuntime().maxMemory()),
                store.answerBytesMax(),
                store.visitedKeysMax(),
                StoreLimits.HISTORY_UNLIMITED));
  }

  private static AutoCompaction autoCompaction(Flags flags) {
    Flag retention = Flag.AUTO_COMPACTION_RETENTION;
    AutoCompaction compaction;
    if (flags.oneOf(Flag.AUTO_COMPACTION_MODE, "periodic", "revision").equals("revision")) {
      long revisions = flags.number(retention, 0, Long.MAX_VALUE);
      compaction = revisions == 0 ? AutoCompaction.OFF : AutoCompaction.revisions(revisions);
    } else {
      Duration time =
          flags.text(retention).matches("\\d+")
              ? Duration.ofHours(flags.number(retention, 0, 1_000_000))
              : flags.duration(retention);
      compaction = time.isZero() ? AutoCompaction.OFF : AutoCompaction.periodic(time);
    }
    return flags.isOn(Flag.BALSA_KEEP_HISTORY) ? compaction.keepingHistoryAtQuota() : compaction;
  }

  private static int electionMillis(Flags flags) {
    return flags.integer(Flag.ELECTION_TIMEOUT, 10, 50_000);
  }

  /** As in etcd, a request outlasts an election. */
  private static int requestMillis(Flags flags) {
    return REQUEST_MILLIS + 2 * electionMillis(flags);
  }

  private static int requestBytes(Flags flags) {
    return flags.integer(
        Flag.MAX_REQUEST_BYTES, StoreLimits.COMMAND_BYTES_LEAST, REQUEST_BYTES_MOST);
  }

  /** A negative quota, which is none in etcd, is the largest one that fits. */
  static long quotaBytes(Flags flags, long heapBytes) {
    long asked = flags.number(Flag.QUOTA_BACKEND_BYTES, -1, 1L << 50);
    long most = MemberSettings.quotaBytesMax(heapBytes);
    if (asked > most) {
      throw new IllegalArgumentException(
          ("%s is %d (%,d MiB). Balsa keeps the store in memory, and its heap of %,d MiB"
                  + " has room for %d (%,d MiB); lower the quota, or give the member more memory")
              .formatted(
                  Flag.QUOTA_BACKEND_BYTES, asked, asked >> 20, heapBytes >> 20, most, most >> 20));
    }
    if (asked == 0) {
      return Math.min(StoreLimits.STANDARD.storeBytesMax(), most);
    }
    return asked < 0 ? most : asked;
  }

  static ServerSettings server(Flags flags) {
    // One client, such as kube-apiserver, may be all the load there is.
    RateLimits unlimited = RateLimits.STANDARD.withRequests(0, 1).withBytes(0, 1);
    return ServerSettings.STANDARD
        .with(unlimited)
        .withRoomFor(requestBytes(flags), requestMillis(flags))
        .with(services(flags))
        .with(grpc(flags));
  }

  /** As in etcd, 0 means the standard interval, and the least one is 100 ms. */
  private static WatchSettings watches(Flags flags) {
    WatchSettings standard = ServerSettings.STANDARD.services().watches();
    long millis = flags.duration(Flag.WATCH_PROGRESS_NOTIFY_INTERVAL).toMillis();
    return millis == 0 ? standard : standard.withProgressIntervalMillis(Math.max(100, millis));
  }

  private static GrpcSettings grpc(Flags flags) {
    return new GrpcSettings(
        (int)
            Math.min(flags.number(Flag.MAX_CONCURRENT_STREAMS, 1, 0xffffffffL), Integer.MAX_VALUE),
        flags.duration(Flag.GRPC_KEEPALIVE_MIN_TIME).toMillis(),
        flags.duration(Flag.GRPC_KEEPALIVE_INTERVAL).toMillis(),
        flags.duration(Flag.GRPC_KEEPALIVE_TIMEOUT).toMillis(),
        GrpcSettings.STANDARD.callsMax());
  }

  private static ServiceSettings services(Flags flags) {
    return new ServiceSettings(
        flags.integer(Flag.MAX_LEARNERS, 0, Configuration.LEARNERS_MAX),
        flags.isOn(Flag.ENABLE_GRPC_GATEWAY),
        Set.copyOf(flags.list(Flag.CORS)),
        flags.oneOf(Flag.METRICS, "basic", "extensive").equals("extensive"),
        watches(flags),
        AuthFlags.settings(flags),
        Set.copyOf(flags.list(Flag.HOST_WHITELIST)),
        flags.isOn(Flag.BALSA_ENABLE_EVENTS)
            ? ServiceSettings.Events.ENABLED
            : ServiceSettings.Events.DISABLED);
  }
}
