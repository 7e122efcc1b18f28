package dev.balsa.server.comparison;

import dev.balsa.server.TextClient.Response;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The differences that the comparison tolerates. Where etcd releases differ, Balsa follows the
 * latest.
 */
final class KnownDifferences {
  private static final String DENIED = "etcdserver: permission denied";
  private static final Pattern RANGE = Pattern.compile("key:'([^']*)' +range_end:'([^']*)'");

  final String version;
  private final Map<String, Integer> counts = new TreeMap<>();

  KnownDifferences(String version) {
    this.version = version;
  }

  /** Returns how often each difference occurred. */
  Map<String, Integer> counts() {
    return counts;
  }

  /** Returns whether to skip a request because the two stores could diverge after it. */
  boolean avoids(String user, String method, String request) {
    return occurred(
            "etcd panics if a txn deletes a key and then keeps its value or lease",
            request.matches(".*request_delete_range\\{[^}]*range_end:'\\\\000'.*ignore_.*"))
        || occurred(
            "etcd's permission check for an inverted range depends on the shape of its tree",
            !user.isEmpty() && hasBackwardRange(request))
        || occurred(
            "etcd counts a compaction at revision 0 as its first",
            method.equals("KV/Compact") && request.endsWith("revision:0"));
  }

  /** Returns whether to skip a watch or a hash at the given revision. */
  boolean avoidsRevision(long revision, long compactRevision) {
    return occurred(
        "in 3.4 the compact revision has no hash and loses its deletions",
        isOld() && revision == compactRevision);
  }

  /** Removes the fields that are allowed to differ from two unequal responses. */
  void ignoreKnown(String method, String request, Response etcd, Response balsa) {
    Consumer<String> drop =
        paths ->
            Stream.of(etcd, balsa)
                .forEach(
                    response -> response.fields().keySet().removeIf(path -> path.matches(paths)));
    if (occurred(
        "in 3.4 FAILED_PRECONDITION is HTTP 412",
        isOld() && etcd.number("http") == 412 && balsa.number("http") == 400)) {
      drop.accept("http");
    }
    if (occurred(
        "in 3.4 the role root does not show its permission for all keys",
        isOld() && method.equals("Auth/RoleGet") && request.equals("role:'root'"))) {
      drop.accept("perm\\..*");
    }
    if (occurred(
        "in 3.4 there is no hash_revision",
        isOld() && balsa.fields().containsKey("hash_revision"))) {
      drop.accept("hash_revision");
    }
    if (occurred(
        "in 3.4 read permission on one key allows watching all later keys "
            + "(GHSA-xg4h-6gfc-h4m8)",
        isOld()
            && method.equals("Watch/Watch")
            && request.contains("range_end:'\\000'")
            && etcd.error().isEmpty()
            && balsa.error().endsWith(DENIED))) {
      drop.accept("cancel_reason|canceled|watch_id");
    }
    if (occurred(
        "in 3.4.16 a forbidden watch has ID 0",
        isOld()
            && etcd.get("cancel_reason").endsWith(DENIED)
            && etcd.number("watch_id") == 0
            && balsa.number("watch_id") == -1)) {
      drop.accept("watch_id");
    }
    for (int event = 1; balsa.number(event + ".kv.mod_revision") > 0; event++) {
      if (occurred(
          "if a txn puts a key and deletes it, etcd's prev_kv skips the put",
          balsa.number(event + ".prev_kv.mod_revision")
              == balsa.number(event + ".kv.mod_revision"))) {
        drop.accept(event + "\\.prev_kv\\..*");
      }
    }
    if (occurred(
            "if a txn has several errors, Balsa reports an empty operation first",
            request.matches(".*(?:success|failure)\\{}.*")
                && are(etcd, " provided", balsa, "key not found"))
        || occurred(
            "etcd treats an anonymous client as the user with the empty name",
            method.equals("Auth/UserGet")
                && request.equals("name:''")
                && are(etcd, "user name not found", balsa, "user name is empty"))
        || occurred(
            "in 3.4 a txn checks the key of a put before its lease",
            isOld()
                && method.equals("KV/Txn")
                && request.contains("ignore_value")
                && are(etcd, "key not found", balsa, "lease not found"))) {
      drop.accept("code|message|error|http");
    }
  }

  private static boolean are(Response etcd, String etcdError, Response balsa, String balsaError) {
    return etcd.error().endsWith(etcdError) && balsa.error().endsWith(balsaError);
  }

  private static boolean hasBackwardRange(String request) {
    return RANGE
        .matcher(request.translateEscapes())
        .results()
        .anyMatch(
            range -> !range.group(2).equals("\0") && range.group(1).compareTo(range.group(2)) > 0);
  }

  /**
   * Returns whether etcd may have the 3.4 behavior. Only 3.4 and the latest source were checked;
   * releases in between may have either.
   */
  private boolean isOld() {
    return Integer.parseInt(version.split("\\.", 3)[1]) < 7;
  }

  private boolean occurred(String difference, boolean applies) {
    if (applies) {
      counts.merge(difference, 1, Integer::sum);
    }
    return applies;
  }
}
