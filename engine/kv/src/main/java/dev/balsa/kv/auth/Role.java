package dev.balsa.kv.auth;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.Permission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A named list of permissions. Immutable. */
public final class Role {
  private final String name;
  private final List<Permission> permissions;
  private final NavigableMap<Bytes, KeyRange> readable;
  private final NavigableMap<Bytes, KeyRange> writable;

  /** Creates a role with copies of the permissions, which may be in any order. */
  public Role(String name, List<Permission> permissions) {
    this.name = name;
    this.permissions =
        permissions.stream()
            .map(p ->
                new Permission(
                    p.type(), Bytes.wrap(p.key().toArray()), Bytes.wrap(p.rangeEnd().toArray())))
            .sorted(Comparator.comparing(Permission::key))
            .toList();
    readable = merged(this.permissions, Permission.Type.READ);
    writable = merged(this.permissions, Permission.Type.WRITE);
  }

  /** Returns the name, which is never empty. */
  public String name() {
    return name;
  }

  /** Returns the permissions, sorted by key and then in the order they were granted. */
  public List<Permission> permissions() {
    return permissions;
  }

  /**
   * Returns the largest range that contains the key and that this role may READ or WRITE, or null
   * if there is none.
   */
  public @Nullable KeyRange around(Bytes key, Permission.Type type) {
    var floor = ranges(type).floorEntry(key);
    return floor != null && floor.getValue().contains(key) ? floor.getValue() : null;
  }

  /** Returns the largest ranges that this role may READ or WRITE, by their first keys. */
  public NavigableMap<Bytes, KeyRange> ranges(Permission.Type type) {
    return type == Permission.Type.READ ? readable : writable;
  }

  Role with(Permission granted) {
    List<Permission> changed = new ArrayList<>(permissions);
    changed.replaceAll(old -> names(old, granted.key(), granted.rangeEnd()) ? granted : old);
    if (!changed.contains(granted)) {
      changed.add(granted);
    }
    return new Role(name, changed);
  }

  Role without(Bytes key, Bytes rangeEnd) {
    List<Permission> changed = new ArrayList<>(permissions);
    if (!changed.removeIf(old -> names(old, key, rangeEnd))) {
      throw new KvException(KvError.PERMISSION_NOT_GRANTED);
    }
    return new Role(name, changed);
  }

  private static boolean names(Permission permission, Bytes key, Bytes rangeEnd) {
    return permission.key().equals(key) && permission.rangeEnd().equals(rangeEnd);
  }

  private static NavigableMap<Bytes, KeyRange> merged(
      List<Permission> sorted, Permission.Type type) {
    NavigableMap<Bytes, KeyRange> merged = new TreeMap<>();
    for (Permission permission : sorted) {
      KeyRange next = permission.range();
      if (next.isEmpty()
          || (permission.type() != type && permission.type() != Permission.Type.READWRITE)) {
        continue;
      }
      var last = merged.lastEntry();
      Bytes end = last == null ? null : last.getValue().to();
      if (last == null || (end != null && end.compareTo(next.from()) < 0)) {
        merged.put(next.from(), next);
      } else if (end != null && next.contains(end)) {
        merged.put(last.getKey(), new KeyRange(last.getKey(), next.to()));
      }
    }
    return Collections.unmodifiableNavigableMap(merged);
  }
}
