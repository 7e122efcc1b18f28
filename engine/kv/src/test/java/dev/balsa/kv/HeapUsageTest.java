package dev.balsa.kv;

import static dev.balsa.kv.Fixtures.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.Permission;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.table.TableSettings;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/**
 * Compares what the store counts with the size of all objects that it can reach, for the shapes of
 * data with the most overhead. The object layout is that of ZGC, whose references are 8 bytes long.
 */
class HeapUsageTest {
  private static final int COUNT = 3000;

  private final Fixtures.Log log = new Fixtures.Log(TableSettings.IN_MEMORY);

  @Test
  void tinyKeysTheirHistoryAndTheirTombstones() {
    repeat(COUNT, i -> put(key(i), ""));
    assertCovered(0);
    compact();
    assertCovered(0);
    repeat(COUNT, i -> put(key(i), "v"));
    assertCovered(0);
    compact();
    apply(Fixtures.delete("\0", "\0"));
    assertCovered(0);
    compact();
    assertCovered(0);
  }

  /** Ascending keys split each leaf at every 16th key, which is then copied into a branch. */
  @Test
  void longKeysThatSeparateLeaves() {
    String suffix = "x".repeat(10_000);
    repeat(COUNT, i -> put(key(i) + (i % 16 == 0 ? suffix : ""), ""));
    compact();
    assertCovered(0);
    repeat(COUNT / 16, i -> put(key(16 * i + 1) + "a", ""));
    repeat(COUNT / 16, i -> DeleteRangeRequest.of(Bytes.utf8(key(16 * i) + suffix)));
    compact();
    assertCovered(0);
  }

  @Test
  void leasesAndTheirKeys() {
    repeat(COUNT, i -> new LeaseGrantRequest(1000 + i, 10));
    assertCovered(0);
    repeat(COUNT, i -> put(key(i), "").withLease(1000 + i));
    compact();
    assertCovered(0);
  }

  @Test
  void usersRolesAndPermissions() {
    // One character outside Latin-1 doubles the size of a string.
    String suffix = "\u0100" + "x".repeat(1000);
    repeat(300, i -> new AuthRequest.RoleAdd(key(i)));
    repeat(300, i -> grant(key(i), "k"));
    assertCovered(auth().sizeBytes());
    repeat(300, i -> grant(key(i), suffix));
    assertCovered(auth().sizeBytes());
    repeat(300, i -> new AuthRequest.UserAdd(key(i) + suffix, Bytes.EMPTY, true));
    assertCovered(auth().sizeBytes());
  }

  @Test
  void tokens() {
    apply(new AuthRequest.UserAdd("root", Bytes.EMPTY, false));
    apply(new AuthRequest.UserGrantRole("root", "root"));
    apply(new AuthRequest.Enable());
    long revision = auth().requireUser("root").passwordRevision();
    long quota = 16 << 20;
    for (int i = 0; i < 5000; i++) {
      Bytes hash = Bytes.utf8("%032d".formatted(i));
      log.apply(Fixtures.command(quota, new AuthRequest.Authenticate("root", revision, hash, 1)));
    }
    assertCovered(quota / 16);
  }

  private static Request grant(String role, String key) {
    return new AuthRequest.RoleGrantPermission(
        role, new Permission(Permission.Type.READWRITE, Bytes.utf8(key), Bytes.EMPTY));
  }

  private static String key(int i) {
    return Integer.toString(36 * 36 + i, 36);
  }

  private AuthState auth() {
    return log.store.view().auth();
  }

  private void repeat(int count, IntFunction<Request> request) {
    for (int i = 0; i < count; i++) {
      apply(request.apply(i));
    }
  }

  private void apply(Request request) {
    log.apply(request).as(Response.class);
  }

  private void compact() {
    apply(new CompactionRequest(log.store.revision()));
  }

  /** Allows 20 kB for what every store has, such as the unused slots of its history. */
  private void assertCovered(long otherBytes) {
    long counted = log.store.sizeBytes() + otherBytes;
    assertThat(reachableBytes(log.store.view())).isBetween(counted / 3, counted + 20_000);
  }

  private static long reachableBytes(Object root) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> pending = new ArrayDeque<>(Set.of(root));
    long bytes = 0;
    while (!pending.isEmpty()) {
      Object object = pending.pop();
      if (!(object instanceof Enum<?>) && seen.add(object)) {
        bytes += (visit(object, pending) + 7) / 8 * 8;
      }
    }
    return bytes;
  }

  /** Adds the objects that an object refers to, and returns its own size. */
  private static long visit(Object object, Deque<Object> pending) {
    Class<?> type = object.getClass();
    if (type.isArray()) {
      if (object instanceof Object[] elements) {
        Arrays.stream(elements).filter(Objects::nonNull).forEach(pending::push);
      }
      return 16 + Array.getLength(object) * slotBytes(type.componentType());
    }
    // The JDK's classes are closed to reflection.
    return switch (object) {
      case String text -> 48 + text.length() * (text.chars().anyMatch(c -> c > 255) ? 2L : 1L);
      case Number number -> 24;
      case Collection<?> list -> {
        pending.addAll(list);
        yield 48 + 8L * list.size();
      }
      case Map<?, ?> map -> {
        pending.addAll(map.keySet());
        pending.addAll(map.values());
        yield 80 + 56L * map.size();
      }
      default -> visitFields(object, pending);
    };
  }

  private static long visitFields(Object object, Deque<Object> pending) {
    long bytes = 12;
    for (Field field : object.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        bytes += slotBytes(field.getType());
        field.setAccessible(true);
        try {
          Object value = field.getType().isPrimitive() ? null : field.get(object);
          if (value != null) {
            pending.push(value);
          }
        } catch (IllegalAccessException e) {
          throw new LinkageError(e.getMessage(), e);
        }
      }
    }
    return bytes;
  }

  private static long slotBytes(Class<?> type) {
    return type == byte.class || type == boolean.class ? 1 : type == int.class ? 4 : 8;
  }

  @Test
  void recentCountsKeepNoLargeBounds() {
    repeat(2, i -> put("k" + i, ""));
    RecentCounts counts = new RecentCounts();
    RangeRequest page = Fixtures.range("a".repeat(1 << 20), "z".repeat(1 << 20)).withLimit(1);

    assertThat(counts.range(log.store.view(), page, RequestBudget.unlimited()).more()).isTrue();

    assertThat(reachableBytes(counts)).isLessThan(1000);
  }
}
