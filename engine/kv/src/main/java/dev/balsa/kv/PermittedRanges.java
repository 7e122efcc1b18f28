package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.auth.Role;
import dev.balsa.kv.auth.User;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.Permission;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The ranges that a user's roles permit, for the checks of one request. Not thread-safe. */
final class PermittedRanges {
  /*
   * The roles are searched in turn until that has cost as much as indexing all their permissions.
   * An index that outlived the request would take memory for each user of a shared role.
   *
   * Both ways must find the range of the first role: the number of ranges that cover the keys of a
   * lease is charged to the request's budget, and thus affects the result of a command.
   */
  private final List<Role> roles = new ArrayList<>();
  private final Map<Permission.Type, NavigableMap<Bytes, KeyRange>> indexes =
      new EnumMap<>(Permission.Type.class);
  private long searchesLeft;

  PermittedRanges(User user, AuthState auth) {
    for (String name : user.roles()) {
      Role role = auth.role(name);
      if (role != null) {
        roles.add(role);
        searchesLeft += 4L * role.permissions().size();
      }
    }
  }

  /** Returns the range around a key in the first role that permits the key, or null. */
  @Nullable KeyRange around(Bytes key, Permission.Type type) {
    if (searchesLeft < 0) {
      var floor = indexes.computeIfAbsent(type, this::index).floorEntry(key);
      return floor != null && floor.getValue().contains(key) ? floor.getValue() : null;
    }
    for (Role role : roles) {
      searchesLeft--;
      KeyRange permitted = role.around(key, type);
      if (permitted != null) {
        return permitted;
      }
    }
    return null;
  }

  /** Maps the first key of each part of a range that no earlier role hides to the whole range. */
  private NavigableMap<Bytes, KeyRange> index(Permission.Type type) {
    NavigableMap<Bytes, KeyRange> index = new TreeMap<>();
    for (Role role : roles.reversed()) {
      for (KeyRange range : role.ranges(type).values()) {
        Bytes to = range.to();
        var rest = to == null ? null : index.floorEntry(to);
        if (to != null && rest != null && rest.getValue().contains(to)) {
          index.put(to, rest.getValue());
        }
        (to == null ? index.tailMap(range.from()) : index.subMap(range.from(), to)).clear();
        index.put(range.from(), range);
      }
    }
    return index;
  }
}
