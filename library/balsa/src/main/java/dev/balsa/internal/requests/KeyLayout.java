package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import java.util.regex.Pattern;

/** Maps the names of data structures to store keys. */
public final class KeyLayout {
  /*
   * A value named x uses the key "x", an entry of map m uses "m/" plus its key, and an element of
   * list l uses "l:" plus a number. Names cannot contain '/' or ':', so two structures never share
   * a key. The separators also let "get --prefix" list a single structure in readable form.
   */

  private static final int LENGTH_MAX = 200;
  private static final Pattern ALLOWED = Pattern.compile("[A-Za-z0-9._-]*");

  private KeyLayout() {}

  public static Bytes value(String name) {
    return Bytes.utf8(checked(name));
  }

  public static Bytes map(String name) {
    return Bytes.utf8(checked(name) + "/");
  }

  public static Bytes list(String name) {
    return Bytes.utf8(checked(name) + ":");
  }

  /** Returns the key under which a member publishes the commands that it supports. */
  public static Bytes machine(String name, long member) {
    return Bytes.utf8("/machine/" + checked(name) + "/" + member);
  }

  public static Bytes lock(String name) {
    return sharedWithEtcd("/lock/", name);
  }

  public static Bytes election(String name) {
    return sharedWithEtcd("/election/", name);
  }

  public static Bytes readWriteLock(String name) {
    return below("/rwlock/", name);
  }

  public static Bytes semaphore(String name) {
    return below("/semaphore/", name);
  }

  public static Bytes barrier(String name) {
    return below("/barrier/", name);
  }

  public static Bytes latch(String name) {
    return Bytes.utf8("/latch/" + checked(name));
  }

  /** Returns the prefix of the keys that mark queue elements as delivered. */
  public static Bytes taken(String name) {
    return below("/taken/", name);
  }

  /** Returns the prefix of the keys that record a member's leases. */
  public static Bytes leases(long memberId) {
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
          "structure name must be 1 to "
              + LENGTH_MAX
              + " characters long, but its length is "
              + name.length());
    }
    if (!ALLOWED.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid name \"" + name + "\": only A-Z a-z 0-9 . _ - are allowed");
    }
    return name;
  }
}
