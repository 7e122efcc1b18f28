package dev.balsa.server.memory;

/** The purpose of a {@link Reservation}. */
public enum Use {
  /** Connections, open calls and watchers, which a client may keep for as long as it likes. */
  STATE,

  /** Requests, from their first byte until they have been served. */
  REQUEST,

  /** Responses and events, from their encoding until they have been sent. */
  RESPONSE,

  /** Data that the store has discarded but that a reader's view still retains. */
  VIEW
}
