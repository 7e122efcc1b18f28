package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.auth.Role;
import dev.balsa.kv.auth.User;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.Permission;
import dev.balsa.kv.requests.Permission.Type;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PermittedRangesTest {
  private final Random random = new Random(Seeds.FIRST);

  private static Bytes key(int number) {
    return Bytes.utf8("%06d".formatted(number));
  }

  private static PermittedRanges of(List<Role> roles) {
    User user = new User("ann", Bytes.EMPTY, true, 0, roles.stream().map(Role::name).toList());
    return new PermittedRanges(user, AuthState.of(true, 1, List.of(user), roles));
  }

  private Permission permission() {
    int from = random.nextInt(30);
    Bytes end =
        switch (random.nextInt(10)) {
          case 0 -> KeyRange.NO_END;
          case 1, 2 -> Bytes.EMPTY;
          default -> key(from + random.nextInt(8));
        };
    return new Permission(Type.values()[random.nextInt(3)], key(from), end);
  }

  @Test
  void findsTheRangeOfTheFirstRoleBeforeAndAfterIndexing() {
    for (int run = 0; run < 100; run++) {
      List<Role> roles = new ArrayList<>();
      for (int left = random.nextInt(8); left > 0; left--) {
        List<Permission> granted =
            Stream.generate(this::permission).limit(random.nextInt(4)).toList();
        roles.add(new Role("r" + roles.size(), granted));
      }
      PermittedRanges ranges = of(roles);
      for (int search = 0; search < 200; search++) {
        Bytes key = key(random.nextInt(40));
        Type type = random.nextBoolean() ? Type.READ : Type.WRITE;
        KeyRange first =
            roles.stream()
                .map(role -> role.around(key, type))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        assertThat(ranges.around(key, type)).isEqualTo(first);
      }
    }
  }

  /** Searching the roles in turn would take 2 * 10^11 steps, far beyond the test's timeout. */
  @Test
  @FaultsTest
  void searchDoesNotVisitEveryRole() {
    int last = 19_999;
    PermittedRanges ranges =
        of(
            IntStream.rangeClosed(0, last)
                .mapToObj(i -> new Role("r" + key(i).utf8(), i == last ? all() : List.of()))
                .toList());
    Bytes key = key(1);
    int permitted = 0;
    for (int search = 0; search < 10_000_000; search++) {
      permitted += ranges.around(key, Type.READ) == null ? 0 : 1;
    }
    assertThat(permitted).isEqualTo(10_000_000);
  }

  private static List<Permission> all() {
    return List.of(new Permission(Type.READ, key(0), KeyRange.NO_END));
  }
}
