package dev.balsa.kv.responses;

/** The response to a {@link dev.balsa.kv.requests.ControlRequest}. */
public sealed interface ControlResponse extends Response
    permits RevisionResponse, LeaseGrantResponse, LeaseRenewResponse, TickResponse, AlarmResponse {
  /** Returns the store's revision after the request. */
  long revision();
}
