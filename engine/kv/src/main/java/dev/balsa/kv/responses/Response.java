package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KvException;

/** The response to a {@link dev.balsa.kv.requests.Request}. */
public sealed interface Response permits ResponseOp, ControlResponse, ErrorResponse {
  /**
   * Casts this response to the expected type.
   *
   * @throws KvException if it is an {@link ErrorResponse}
   * @throws ClassCastException if it has a different type
   */
  default <T extends Response> T as(Class<T> kind) {
    if (this instanceof ErrorResponse rejected) {
      throw new KvException(rejected.error());
    }
    return kind.cast(this);
  }
}
