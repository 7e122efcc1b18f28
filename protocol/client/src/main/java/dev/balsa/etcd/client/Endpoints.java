package dev.balsa.etcd.client;

import com.google.protobuf.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the endpoints for the calls of a client, and learns from their results. Thread-safe. */
sealed interface Endpoints extends AutoCloseable permits EndpointList, SingleConnection {
  /** Returns the endpoints that a call tries in turn. */
  List<Endpoint> inOrder();

  /** Reports a response, and returns an exception if the caller must not use it. */
  @Nullable ClientException succeeded(Endpoint endpoint, Message response, boolean isWrite);

  /** Reports a failure after which the call may try its next endpoint. */
  void attemptFailed(Endpoint endpoint, ClientException failure);

  /** Reports a failure that ended a call or a stream, and that another endpoint might not have. */
  void callFailed(Endpoint endpoint, ClientException failure);

  @Override
  void close();
}
