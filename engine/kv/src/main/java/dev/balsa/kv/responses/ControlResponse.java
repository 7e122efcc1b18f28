package dev.balsa.kv.responses;

import dev.balsa.kv.requests.ControlRequest;

/** The response to a {@link ControlRequest}. */
public sealed interface ControlResponse extends Response
    permits RevisionResponse, LeaseGrantResponse, LeaseRenewResponse, TickResponse, AlarmResponse {
  /** Returns the store's revision after the request. */
  long revision();
}
