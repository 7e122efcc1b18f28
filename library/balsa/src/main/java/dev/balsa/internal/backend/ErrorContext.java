package dev.balsa.internal.backend;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.log.ControlCharacters;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates the suffix of an error message that names what the error is about, such as " (key
 * orders/4711)". A key contains the name of its structure, and is what a role has permissions for.
 */
public final class ErrorContext {
  private static final int KEYS_MAX = 5;
  private static final int KEY_BYTES_MAX = 200;

  private ErrorContext() {}

  /** Names the keys and prefixes of a request. The result is empty if it has none. */
  public static String of(Request request) {
    return of(keys(request));
  }

  /** Names a key or a prefix. */
  public static String of(Bytes key) {
    return of(Stream.of(key));
  }

  /** Names the first few keys. */
  public static String of(Stream<Bytes> keys) {
    List<Bytes> all = keys.distinct().toList();
    String start = all.size() == 1 ? " (key " : " (keys ";
    String end = all.size() > KEYS_MAX ? " and " + (all.size() - KEYS_MAX) + " more)" : ")";
    return all.isEmpty()
        ? ""
        : all.stream()
            .limit(KEYS_MAX)
            .map(ErrorContext::text)
            .collect(Collectors.joining(", ", start, end));
  }

  /** A key may be binary, and must not forge a line in a log. */
  private static String text(Bytes key) {
    String text =
        key.length() > KEY_BYTES_MAX ? key.slice(0, KEY_BYTES_MAX).utf8() + "..." : key.utf8();
    return ControlCharacters.mask(text);
  }

  private static Stream<Bytes> keys(Request request) {
    return switch (request) {
      case RangeRequest range -> Stream.of(range.key());
      case PutRequest put -> Stream.of(put.key());
      case DeleteRangeRequest delete -> Stream.of(delete.key());
      case AddRequest add -> Stream.of(add.key());
      case PutSequentialRequest put -> Stream.of(put.prefix());
      case TakeRequest take -> Stream.of(take.prefix(), take.markerPrefix());
      case TxnRequest txn ->
          Stream.concat(
              Stream.concat(txn.success().stream(), txn.failure().stream())
                  .flatMap(ErrorContext::keys),
              txn.compare().stream().map(Compare::key));
      default -> Stream.empty();
    };
  }
}
