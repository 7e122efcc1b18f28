package dev.balsa;

import dev.balsa.core.Bytes;
import java.util.regex.Pattern;

/** The keys that structures live under. */
final class KeyLayout {
  /*
   * A value named x is the key "x"; an entry of the map m is "m/" and its key; an element of the
   * list l is "l:" and a number. Names hold neither '/' nor ':', so no two structures can ever
   * share a key, whatever the keys inside a map are. '/' and ':' are so that "get --prefix" shows a
   * structure on its own, in readable form.
   */

  private static final int LENGTH_MAX = 200;
  private static final Pattern ALLOWED = Pattern.compile("[A-Za-z0-9._-]*");

  private KeyLayout() {}

  /** The key of a value. */
  static Bytes value(String name) {
    return Bytes.utf8(checked(name));
  }

  /** The prefix of the keys of a map. */
  static Bytes map(String name) {
    return Bytes.utf8(checked(name) + "/");
  }

  /** The prefix of the keys of a list. */
  static Bytes list(String name) {
    return Bytes.utf8(checked(name) + ":");
  }

  /** The key under which a member says which commands of a state machine it knows. */
  static Bytes machine(String name, long member) {
    return Bytes.utf8("/machine/" + checked(name) + "/" + member);
  }

  static Bytes lock(String name) {
    return sharedWithEtcd("/lock/", name);
  }

  static Bytes election(String name) {
    return sharedWithEtcd("/election/", name);
  }

  static Bytes readWriteLock(String name) {
    return below("/rwlock/", name);
  }

  static Bytes semaphore(String name) {
    return below("/semaphore/", name);
  }

  static Bytes barrier(String name) {
    return below("/barrier/", name);
  }

  static Bytes latch(String name) {
    return Bytes.utf8("/latch/" + checked(name));
  }

  /** The prefix of the keys that mark elements of a queue as handed out. */
  static Bytes taken(String name) {
    return below("/taken/", name);
  }

  /** The prefix of the keys that name the leases of a member. */
  static Bytes leases(long memberId) {
    return below("/lease/", Long.toString(memberId));
  }

  private static Bytes sharedWithEtcd(String kind, String name) {
    return name.startsWith("/") ? Bytes.utf8(name + "/") : below(kind, name);
  }

  private static Bytes below(String kind, String name) {
    return Bytes.utf8(kind + checked(name) + "/");
  }

  private static String checked(String name) {
    if (name.isEmpty() || name.length() > LENGTH_MAX) {
      throw new IllegalArgumentException(
          "the name of a structure has 1 to " + LENGTH_MAX + " characters, not " + name.length());
    }
    if (!ALLOWED.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the name \"" + name + "\" holds other characters than A-Z a-z 0-9 . _ -");
    }
    return name;
  }
}
