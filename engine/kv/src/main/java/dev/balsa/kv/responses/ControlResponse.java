package dev.balsa.kv.responses;

import dev.balsa.kv.requests.ControlRequest;

/** The answer to a {@link ControlRequest}. */
public sealed interface ControlResponse extends Response
    permits RevisionResponse, LeaseGrantResponse, LeaseRenewResponse, TickResponse, AlarmResponse {
  /** The store's revision afterwards. */
  long revision();
}
