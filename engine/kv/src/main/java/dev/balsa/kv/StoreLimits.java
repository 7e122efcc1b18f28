package dev.balsa.kv;

import dev.balsa.core.Check;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.Request;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a member for requests of clients, checked where a request arrives. Members may
 * differ: the last four limits matter when a command is applied, so they travel in the command.
 *
 * @param keyBytesMax the longest key, prefix or range end, in bytes; 1 to 1 MiB, standard 64 KiB
 * @param valueBytesMax the longest value, in bytes; 0 to 64 MiB, standard 1.5 MiB
 * @param commandBytesMax the longest encoded command, in bytes; 64 to 64 MiB, standard 1.5 MiB;
 *     should not be above {@code commandBytesMax} of the core
 * @param txnOpsMax the most compares, and the most operations in each list of a transaction; a
 *     nested transaction may have as many as the longest of the three lists leaves over; 1 to
 *     10,000, standard 128
 * @param txnDepthMax how deep transactions may be nested, the outermost counted; 1 to 64, standard
 *     16
 * @param storeBytesMax the quota: a write that would make the store larger than this many bytes
 *     (see {@link KeyValue#heapBytes}) is refused. The cluster uses the smallest quota of its
 *     members, see {@link StoreView#quotaBytes()}; 0 to 2^50, standard 2 GiB
 * @param answerBytesMax the largest answer of a command, which every member makes when it applies
 *     it, in bytes as {@link KeyValue#sizeBytes} counts its pairs; above it the command is refused
 *     as a whole; 0 to 16 MiB, standard 4 MiB
 * @param visitedKeysMax how many keys one request may look at; a pair whose value is compared with
 *     others counts once more for each KiB of it; 1 to 2^31, standard 1,000,000, which take some
 *     tenths of a second
 * @param historyBytesMax the memory for old revisions, in bytes; 0 to 2^50, standard 64 MiB. A
 *     write compacts the oldest revisions beyond it. History also gives way to pairs and leases,
 *     down to a sixteenth of the quota, and never causes a refusal. With {@link #HISTORY_UNLIMITED}
 *     no write compacts, and history counts against the quota, as in etcd
 */
public record StoreLimits(
    int keyBytesMax,
    int valueBytesMax,
    int commandBytesMax,
    int txnOpsMax,
    int txnDepthMax,
    long storeBytesMax,
    int answerBytesMax,
    long visitedKeysMax,
    long historyBytesMax) {
  /** As {@code historyBytesMax}: only a request for it compacts the history. */
  public static final long HISTORY_UNLIMITED = 0;

  /** The least {@code commandBytesMax}. */
  public static final int COMMAND_BYTES_LEAST = 64;

  /** The greatest {@code answerBytesMax}: even the smallest member has memory for it. */
  static final int ANSWER_BYTES_MOST = 16 << 20;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  private static final int ANSWER_BYTES_STANDARD = 4 * MIB;
  private static final long VISITED_KEYS_STANDARD = 1_000_000;
  private static final long HISTORY_BYTES_STANDARD = 64L * MIB;

  /** Etcd's where it has one: 1.5 MiB for a request, 128 operations, a quota of 2 GiB. */
  public static final StoreLimits STANDARD =
      new StoreLimits(64 * KIB, 1536 * KIB, 1536 * KIB, 128, 16, 2048L * MIB);

  /**
   * Checks every bound.
   *
   * @throws IllegalArgumentException naming the limit, its value and its range
   */
  public StoreLimits {
    Check.range("keyBytesMax", keyBytesMax, 1, MIB);
    Check.range("valueBytesMax", valueBytesMax, 0, 64 * MIB);
    Check.range("commandBytesMax", commandBytesMax, COMMAND_BYTES_LEAST, 64 * MIB);
    Check.range("txnOpsMax", txnOpsMax, 1, 10_000);
    Check.range("txnDepthMax", txnDepthMax, 1, 64);
    Check.range("storeBytesMax", storeBytesMax, 0, 1L << 50);
    Check.range("answerBytesMax", answerBytesMax, 0, ANSWER_BYTES_MOST);
    Check.range("visitedKeysMax", visitedKeysMax, 1, 1L << 31);
    Check.range("historyBytesMax", historyBytesMax, 0, 1L << 50);
  }

  /** Limits with standard ones for the work of a request. */
  public StoreLimits(
      int keyBytesMax,
      int valueBytesMax,
      int commandBytesMax,
      int txnOpsMax,
      int txnDepthMax,
      long storeBytesMax) {
    this(
        keyBytesMax,
        valueBytesMax,
        commandBytesMax,
        txnOpsMax,
        txnDepthMax,
        storeBytesMax,
        ANSWER_BYTES_STANDARD,
        VISITED_KEYS_STANDARD,
        HISTORY_BYTES_STANDARD);
  }

  /** The same limits with another length of commands. */
  public StoreLimits withCommandBytes(int newCommandBytesMax) {
    return new StoreLimits(
        keyBytesMax,
        valueBytesMax,
        newCommandBytesMax,
        txnOpsMax,
        txnDepthMax,
        storeBytesMax,
        answerBytesMax,
        visitedKeysMax,
        historyBytesMax);
  }

  /** The same limits with another quota. */
  public StoreLimits withStoreBytes(long newStoreBytesMax) {
    return new StoreLimits(
        keyBytesMax,
        valueBytesMax,
        commandBytesMax,
        txnOpsMax,
        txnDepthMax,
        newStoreBytesMax,
        answerBytesMax,
        visitedKeysMax,
        historyBytesMax);
  }

  /** The same limits with another amount of memory for old revisions. */
  public StoreLimits withHistoryBytes(long newHistoryBytesMax) {
    return new StoreLimits(
        keyBytesMax,
        valueBytesMax,
        commandBytesMax,
        txnOpsMax,
        txnDepthMax,
        storeBytesMax,
        answerBytesMax,
        visitedKeysMax,
        newHistoryBytesMax);
  }

  /** Why a request breaks a rule of the API or one of these limits, or null if it does not. */
  public @Nullable KvError check(Request request) {
    KvError wrong = new LimitCheck(this).check(request);
    return wrong != null ? wrong : RequestRules.check(request);
  }
}
