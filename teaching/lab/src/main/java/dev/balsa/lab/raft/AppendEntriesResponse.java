package dev.balsa.lab.raft;

import java.util.Objects;

/**
 * The response to an {@link AppendEntries}.
 *
 * <p>In the paper, the caller of a remote procedure knows which request a response answers. Here
 * the response carries that request, because the leader may have sent others in the meantime.
 *
 * @param term the responder's current term, with which the leader updates itself
 * @param success whether the responder had an entry that matches the request's {@code prevLogIndex}
 *     and {@code prevLogTerm}
 * @param request the request that this response answers, unchanged
 */
public record AppendEntriesResponse(int term, boolean success, AppendEntries request)
    implements Message {
  /**
   * Creates a response.
   *
   * @throws NullPointerException if the request is null
   */
  public AppendEntriesResponse {
    Objects.requireNonNull(request, "the request is null");
  }
}
