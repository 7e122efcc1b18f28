package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.table.MemoryFiles;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.testing.TinyTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Factories for test data, both fixed and randomly generated from a seed. */
public final class Fixtures {
  private Fixtures() {}

  static Bytes bytes(String text) {
    return Bytes.utf8(text);
  }

  public static PutRequest put(String key, String value) {
    return PutRequest.of(bytes(key), bytes(value));
  }

  static RangeRequest range(String key, String rangeEnd) {
    return RangeRequest.range(bytes(key), bytes(rangeEnd));
  }

  static DeleteRangeRequest delete(String key, String rangeEnd) {
    return new DeleteRangeRequest(bytes(key), bytes(rangeEnd), false);
  }

  static TxnRequest txn(RequestOp... ops) {
    return new TxnRequest(List.of(), List.of(ops), List.of());
  }

  /** Returns a command with the given quota. */
  static Command command(long storeBytesMax, Request request) {
    return command(request, StoreLimits.DEFAULT.withStoreBytesMax(storeBytesMax));
  }

  /** Returns limits with the given response size and visited key count. */
  static StoreLimits limits(int responseBytesMax, long visitedKeysMax) {
    return new StoreLimits(
        1 << 10,
        1 << 20,
        1 << 20,
        128,
        1 << 30,
        StoreLimits.STORE_BYTES_MAX,
        responseBytesMax,
        visitedKeysMax,
        1 << 26,
        1 << 28);
  }

  /** Applies requests to a store as a node would. */
  public static final class Log {
    private static final int SPILL_INTERVAL = 500;

    final TableMember member;
    public final Store store;
    private long index;
    private int spillInterval = 1;

    /** Creates a store that has tables if {@link TinyTables} is enabled. */
    public Log() {
      this(TinyTables.ENABLED ? MemoryFiles.tinySettings(1) : TableSettings.IN_MEMORY);
      spillInterval = SPILL_INTERVAL;
    }

    Log(TableSettings settings) {
      member = new TableMember(settings);
      store = member.store;
    }

    public Response apply(Request request) {
      return apply(command(request, StoreLimits.DEFAULT));
    }

    public Response apply(Command command) {
      // With tiny tables, the cost of a spill grows with the store, so long tests spill less often.
      if (index < spillInterval || index % spillInterval == 0) {
        member.step();
      }
      return Commands.decodeResponse(store.apply(entry(Commands.encode(command))));
    }

    Entry entry(Bytes payload) {
      return new Entry(++index, 1, EntryKind.COMMAND, payload);
    }
  }

  /** Generates random requests over a small key space, so that they overlap. */
  static final class Requests {
    private final Random random;
    private long tickedMillis;

    Requests(long seed) {
      random = new Random(seed);
    }

    Request any() {
      return switch (random.nextInt(12)) {
        case 0 -> new PutSequentialRequest(key(), bytes("v" + random.nextInt(5)));
        case 1 -> new AddRequest(key(), random.nextInt(8) == 0 ? Long.MAX_VALUE : add());
        case 2, 3 -> control();
        default -> op(0);
      };
    }

    private ControlRequest control() {
      return switch (random.nextInt(10)) {
        case 0 -> new CompactionRequest(random.nextInt(1, 50));
        case 1, 2, 3 ->
            new LeaseGrantRequest(
                lease(), random.nextInt(20) == 0 ? Long.MAX_VALUE : random.nextInt(3));
        case 4 -> new LeaseRevokeRequest(lease());
        case 5 -> new LeaseRenewRequest(several(3, this::lease));
        default -> {
          // One tick in four is a duplicate of the previous one.
          tickedMillis += random.nextInt(4) == 0 ? 0 : 250;
          yield new TickRequest(tickedMillis, 250);
        }
      };
    }

    private long lease() {
      return one(new Long[] {-3L, 7L, Long.MAX_VALUE});
    }

    private long add() {
      return random.nextInt(-5, 100);
    }

    RequestOp op(int depth) {
      int chance = random.nextInt(100);
      if (chance < 45) {
        return putOrTouch();
      } else if (chance < 65) {
        return range();
      } else if (chance < 78 || depth == 3) {
        return new DeleteRangeRequest(key(), rangeEnd(), random.nextBoolean());
      }
      return txn(depth);
    }

    private PutRequest putOrTouch() {
      boolean touch = random.nextInt(8) == 0;
      boolean valued = !touch || random.nextInt(8) == 0;
      return new PutRequest(
          key(),
          valued ? bytes("v" + random.nextInt(5)) : Bytes.EMPTY,
          random.nextInt(4) == 0 ? lease() : 0,
          random.nextBoolean(),
          touch,
          random.nextInt(12) == 0);
    }

    TxnRequest txn(int depth) {
      return new TxnRequest(
          several(3, this::compare),
          several(4, () -> op(depth + 1)),
          several(3, () -> op(depth + 1)));
    }

    RangeRequest range() {
      boolean bounded = random.nextInt(3) == 0;
      return new RangeRequest(
          key(),
          rangeEnd(),
          random.nextInt(3) == 0 ? random.nextInt(6) : 0,
          random.nextInt(15) == 0 ? random.nextInt(60) : 0,
          one(RangeRequest.SortOrder.values()),
          random.nextBoolean()
              ? RangeRequest.SortTarget.KEY
              : one(RangeRequest.SortTarget.values()),
          random.nextBoolean(),
          random.nextInt(4) == 0,
          random.nextInt(6) == 0,
          bounded ? random.nextInt(50) : 0,
          bounded ? random.nextInt(200) : 0,
          bounded ? random.nextInt(50) : 0,
          bounded ? random.nextInt(200) : 0);
    }

    private Compare compare() {
      return new Compare(
          key(),
          random.nextInt(4) == 0 ? rangeEnd() : Bytes.EMPTY,
          one(Compare.Relation.values()),
          one(Compare.Target.values()),
          random.nextInt(4) == 0 ? random.nextInt(100) : random.nextInt(3),
          bytes("v" + random.nextInt(5)));
    }

    private Bytes key() {
      if (random.nextInt(60) == 0) {
        return Bytes.EMPTY;
      }
      return bytes("k" + (char) ('a' + random.nextInt(8)) + (random.nextBoolean() ? "" : "x"));
    }

    private Bytes rangeEnd() {
      return switch (random.nextInt(4)) {
        case 0 -> Bytes.EMPTY;
        case 1 -> KeyRange.NO_END;
        default -> key();
      };
    }

    private <T> List<T> several(int most, Supplier<T> each) {
      List<T> list = new ArrayList<>();
      for (int i = random.nextInt(most + 1); i > 0; i--) {
        list.add(each.get());
      }
      return list;
    }

    private <T> T one(T[] of) {
      return of[random.nextInt(of.length)];
    }
  }

  static Command command(Request request, StoreLimits limits) {
    return Commands.command(ClusterLevel.FIRST, request, limits, Caller.TRUSTED, 0, Origin.UNKNOWN);
  }
}
