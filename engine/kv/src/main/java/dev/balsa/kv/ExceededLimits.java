package dev.balsa.kv;

import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.requests.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;

/** Finds the limits that an imported store exceeds, since no command has checked its contents. */
public final class ExceededLimits {
  private final List<String> warnings = new ArrayList<>();

  private ExceededLimits() {}

  /**
   * Returns a warning for each limit that a store exceeds. Reads all keys, but no values.
   *
   * @param keepsHistory false if the history is compacted when the cluster starts
   */
  public static List<String> warnings(StoreView view, StoreLimits limits, boolean keepsHistory) {
    ExceededLimits exceeded = new ExceededLimits();
    exceeded.check(
        "the size of the store in bytes",
        keepsHistory ? view.sizeBytes() : view.liveBytes(),
        limits.storeBytesMax(),
        limits.storeBytesMax() == limits.volumeQuotaBytes()
            ? "puts will fail; enlarge the volume, which caps the quota, before the member starts"
            : "puts will fail; raise --quota-backend-bytes, and enlarge the volume if necessary");
    exceeded.checkPairs(view, limits);
    exceeded.checkLeases(view.leases(), limits.memoryQuotaBytes());
    exceeded.check(
        "the size of the users and roles in bytes",
        view.auth().sizeBytes(),
        AuthState.bytesMax(Math.min(limits.storeBytesMax(), limits.memoryQuotaBytes())),
        "none can be added; delete some, or raise --quota-memory-bytes");
    return exceeded.warnings;
  }

  private void checkPairs(StoreView view, StoreLimits limits) {
    LongSummaryStatistics keyBytes = new LongSummaryStatistics();
    LongSummaryStatistics pairBytes = new LongSummaryStatistics();
    view.scan(
        KeyRange.ALL,
        pair -> {
          keyBytes.accept(pair.key().length());
          pairBytes.accept(pair.key().length() + pair.valueLength());
          return true;
        });
    check(
        "the length of the longest key",
        keyBytes.getMax(),
        limits.keyBytesMax(),
        "requests that name it will fail");
    check(
        "the size of the largest key-value pair in bytes",
        pairBytes.getMax(),
        limits.commandBytesMax(),
        "it cannot be written again; raise --max-request-bytes");
    check(
        "the number of keys",
        view.keyCount(),
        limits.visitedKeysMax(),
        "a request that sorts or compares all of them will fail; raise --max-scanned-keys");
  }

  private void checkLeases(Leases leases, long memoryQuotaBytes) {
    check(
        "the number of leases",
        leases.size(),
        ControlCommands.leasesMax(memoryQuotaBytes),
        "grants will fail; raise --quota-memory-bytes");
    check(
        "the memory in bytes for deleting the keys of one lease",
        leases.all().stream()
            .mapToLong(each -> ControlCommands.endBytes(leases, each.id()))
            .max()
            .orElse(0),
        memoryQuotaBytes,
        "it accepts no more keys, and its expiration can exhaust the heap; raise --quota-memory-bytes");
  }

  private void check(String quantity, long value, long max, String consequence) {
    if (value > max) {
      warnings.add(
          String.format(
              Locale.ROOT,
              "%s is %d, above the limit of %d, so %s",
              quantity,
              value,
              max,
              consequence));
    }
  }
}
