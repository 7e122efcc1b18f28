package dev.balsa.cli.hostile;

import java.util.Locale;

/** What the attacker counts, to show that an attack did its work. */
public enum Count {
  /** Established TCP connections. */
  CONNECTIONS,
  /** Calls, messages on a stream, HTTP requests and control frames that were sent. */
  REQUESTS,
  /** gRPC messages of which at least the first byte arrived. */
  RESPONSES,
  /** Connections on which a response began, and which the attacker then stopped reading. */
  STALLS,
  /** Calls that the member ended without a message. */
  ERRORS,
  /** Connections that the member closed or did not accept, as far as the attacker noticed. */
  DISCONNECTS,
  /** Bytes of request bodies. */
  BYTES_SENT,
  /** Bytes of response bodies. */
  BYTES_RECEIVED;

  /** Returns the name in lowercase words. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
