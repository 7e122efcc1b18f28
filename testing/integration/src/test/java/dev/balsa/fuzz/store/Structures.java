package dev.balsa.fuzz.store;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionLimits;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads any bytes as records of sealed types, by reflection, so that a new kind of request or a new
 * field is generated without a change here. One byte selects a value from a small pool, which makes
 * requests meet at the same keys, leases, users and sessions.
 */
final class Structures {
  /** In a seed, stands for a number that is different each time it is read. */
  static final long NEW_NUMBER = -2;

  /** In a seed, stands for a key that is different each time it is read. */
  static final Bytes NEW_KEY = Bytes.utf8("new");

  /** A value too large to be stored in one array. */
  static final Bytes LARGE = Bytes.utf8("v".repeat(33_000));

  static final StoreLimits SMALL_HISTORY = StoreLimits.DEFAULT.withHistoryBytesMax(1_000);
  static final StoreLimits SMALL_QUOTA =
      SMALL_HISTORY.withStoreBytesMax(2_000).withHistoryBytesMax(0);
  static final SessionLimits SMALL_SESSIONS = new SessionLimits(3, 8, 1024, 1024, 1_000);

  /** Precedes a value that is not in its pool. */
  private static final int LITERAL = 255;

  /** A shorter code selects a list of up to three elements. */
  private static final int LONG_LIST = 240;

  private static final Map<Type, List<?>> POOLS =
      Map.of(
          boolean.class,
          List.of(false, true),
          long.class,
          numbers(),
          Long.class,
          numbers(),
          OptionalLong.class,
          List.of(OptionalLong.empty(), OptionalLong.of(0), OptionalLong.of(1000)),
          Bytes.class,
          keys(),
          String.class,
          List.of("", "root", "u", "r", "Ledger"),
          StoreLimits.class,
          List.of(
              StoreLimits.DEFAULT,
              SMALL_HISTORY,
              SMALL_QUOTA,
              SMALL_HISTORY.withStoreBytesMax(2_000),
              new StoreLimits(64, 64, 256, 4, 1 << 20, 1 << 20, 400, 160, 0, 2048)),
          SessionLimits.class,
          List.of(SessionLimits.DEFAULT, SMALL_SESSIONS, new SessionLimits(1, 1, 1024, 1024, 100)));

  /** Reflection is too slow to repeat for every value. */
  private static final Map<Class<?>, List<Class<?>>> KINDS = new HashMap<>();

  private static final Map<Class<?>, Constructor<?>> CONSTRUCTORS = new HashMap<>();

  private final ByteBuffer in;
  private long generated;

  Structures(ByteBuffer in) {
    this.in = in;
  }

  private static List<Long> numbers() {
    long remote = SessionCommand.REMOTE_MIN;
    return Stream.of(
            LongStream.of(0, 0, 0, 0, 1, 1, 2, 2),
            LongStream.range(0, 12),
            LongStream.of(NEW_NUMBER, -1, 40, 79, 250, 251, 1_000, 2_000, 60_000),
            LongStream.range(remote, remote + 4),
            LongStream.of(LeaseGrantRequest.TTL_SECONDS_MAX, Integer.MAX_VALUE, Long.MIN_VALUE),
            LongStream.of(Long.MAX_VALUE - 1, Long.MAX_VALUE))
        .flatMap(LongStream::boxed)
        .toList();
  }

  private static List<Bytes> keys() {
    String longPrefix = "a/" + "p".repeat(300);
    Stream<String> texts =
        Stream.of("", "", "", "a", "a", "a\0", "a/", "a/", "a0", "b", "b", "c", "1", longPrefix);
    Stream<String> numbers =
        Stream.of("a/0000000000000001", "a/9999999999999999", "9223372036854775807");
    return Stream.concat(
            Stream.concat(texts, numbers).map(Bytes::utf8),
            Stream.of(KeyRange.NO_END, Bytes.wrap(new byte[] {-1}), NEW_KEY, NEW_KEY, LARGE))
        .toList();
  }

  /** Returns the records that implement a sealed type. */
  static List<Class<?>> kinds(Class<?> type) {
    return KINDS.computeIfAbsent(
        type, _ -> records(type).distinct().sorted(Comparator.comparing(Class::getName)).toList());
  }

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type)
        : Stream.of(type.getPermittedSubclasses()).flatMap(Structures::records);
  }

  private static List<?> pool(Type type) {
    return type instanceof Class<?> raw && raw.isEnum()
        ? List.of(raw.getEnumConstants())
        : POOLS.getOrDefault(type, List.of());
  }

  /** Reads a value. The input continues with zeros after its end. */
  Object read(Type type) throws ReflectiveOperationException {
    if (!pool(type).isEmpty()) {
      return readPooled(type);
    }
    if (type instanceof ParameterizedType list) {
      int code = next();
      List<Object> elements = new ArrayList<>();
      while (elements.size() < (code < LONG_LIST ? code % 4 : code - LONG_LIST + 4)) {
        elements.add(read(list.getActualTypeArguments()[0]));
      }
      return elements;
    }
    List<Class<?>> kinds = kinds((Class<?>) type);
    Constructor<?> constructor =
        CONSTRUCTORS.computeIfAbsent(
            kinds.get(kinds.size() == 1 ? 0 : next() % kinds.size()), Structures::canonical);
    List<Object> arguments = new ArrayList<>();
    for (Type component : constructor.getGenericParameterTypes()) {
      arguments.add(read(component));
    }
    return constructor.newInstance(arguments.toArray());
  }

  private static Constructor<?> canonical(Class<?> kind) {
    try {
      return kind.getDeclaredConstructor(
          Stream.of(kind.getRecordComponents())
              .map(RecordComponent::getType)
              .toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new AssertionError("every record has a canonical constructor", e);
    }
  }

  private Object readPooled(Type type) {
    int code = next();
    Object value = pool(type).get(code % pool(type).size());
    return switch (value) {
      case Long _ when code == LITERAL -> ByteBuffer.wrap(next(Long.BYTES)).getLong();
      case Bytes _ when code == LITERAL -> Bytes.wrap(next(next() % 64));
      case String _ when code == LITERAL -> Bytes.wrap(next(next() % 64)).utf8();
      case Long number when number == NEW_NUMBER -> ++generated;
      case Bytes key when key.equals(NEW_KEY) -> Bytes.utf8("a/" + (++generated * 389 % 997));
      default -> value;
    };
  }

  private int next() {
    return in.hasRemaining() ? in.get() & 0xff : 0;
  }

  private byte[] next(int length) {
    byte[] bytes = new byte[length];
    in.get(bytes, 0, Math.min(length, in.remaining()));
    return bytes;
  }

  /** Writes the bytes from which {@link #read} returns the value. */
  static void write(Type type, Object value, ByteWriter out) throws ReflectiveOperationException {
    if (pool(type).contains(value)) {
      out.octet(pool(type).indexOf(value));
    } else if (value instanceof Long number) {
      out.octet(LITERAL).anyLong(number);
    } else if (value instanceof Bytes bytes) {
      out.octet(LITERAL).bytes(bytes);
    } else if (value instanceof List<?> list) {
      out.octet(list.size() < 4 ? list.size() : LONG_LIST + list.size() - 4);
      for (Object element : list) {
        write(((ParameterizedType) type).getActualTypeArguments()[0], element, out);
      }
    } else {
      List<Class<?>> kinds = kinds((Class<?>) type);
      if (kinds.size() > 1) {
        out.octet(kinds.indexOf(value.getClass()));
      }
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        write(component.getGenericType(), component.getAccessor().invoke(value), out);
      }
    }
  }
}
