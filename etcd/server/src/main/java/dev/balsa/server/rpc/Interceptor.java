package dev.balsa.server.rpc;

import com.google.protobuf.Message;

/** Sees every call before its service does, on the event loop of the call. */
public interface Interceptor {
  /**
   * Ends the call or lets it proceed, now or later.
   *
   * @param request the empty request for a bidirectional stream
   * @param proceed to be run on the event loop of the call, once at most
   */
  void intercept(Call call, Message request, Runnable proceed);
}
