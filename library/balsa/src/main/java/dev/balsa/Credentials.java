package dev.balsa;

import java.util.Objects;

/**
 * What a client logs in with.
 *
 * @param user the name of the user
 * @param password the password, which is sent in plaintext unless TLS is enabled
 * @see ClientBuilder#credentials(java.util.function.Supplier)
 */
public record Credentials(String user, String password) {
  /** Checks that neither component is null. */
  public Credentials {
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(password, "password");
  }

  /** {@return a description without the password} */
  @Override
  public String toString() {
    return "Credentials[user=" + user + "]";
  }
}
