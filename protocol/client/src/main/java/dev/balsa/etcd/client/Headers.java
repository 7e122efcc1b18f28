package dev.balsa.etcd.client;

import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/** The gRPC metadata of etcd's protocol and of Balsa's extensions. */
final class Headers {
  static final String EXTENSIONS = "x-balsa-extensions";
  static final Metadata.Key<String> TOKEN = key("token");
  static final Metadata.Key<String> OUTCOME = key("x-balsa-outcome");
  static final Metadata.Key<String> RETRY_AFTER = key("retry-after");
  static final Metadata.Key<String> APPLIED_INDEX = key("x-balsa-applied-index");
  static final Metadata.Key<String> COMMIT_LAG = key("x-balsa-commit-lag");
  static final Metadata.Key<String> AGE_MILLIS = key("x-balsa-age-millis");

  private Headers() {}

  static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Returns null if the value is missing or not a number. */
  static @Nullable Long number(Metadata metadata, Metadata.Key<String> key) {
    String value = metadata.get(key);
    return value != null && value.matches("-?\\d{1,18}") ? Long.valueOf(value) : null;
  }
}
