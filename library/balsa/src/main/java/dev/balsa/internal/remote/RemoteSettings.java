package dev.balsa.internal.remote;

import dev.balsa.core.Check;
import dev.balsa.internal.requests.KeyLayout;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client that do not concern its connection.
 *
 * @param name identifies the client in the keys of its locks, for example its host name
 * @param requestTimeoutMillis the time after which a request fails; 10 to 3,600,000
 * @param leaseSeconds the TTL of the lease that holds the client's locks; 1 to 86,400
 * @param requireExactlyOnce whether to reject writes if the server is etcd, which has no sessions
 * @param namespace the namespace of all keys, or null for none
 */
public record RemoteSettings(
    String name,
    int requestTimeoutMillis,
    int leaseSeconds,
    boolean requireExactlyOnce,
    @Nullable String namespace) {
  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  public RemoteSettings {
    Check.range("requestTimeoutMillis", requestTimeoutMillis, 10, 3_600_000);
    Check.range("leaseSeconds", leaseSeconds, 1, 86_400);
    if (namespace != null) {
      KeyLayout.checked("namespace", namespace);
    }
  }
}
