package dev.balsa.server.rpc;

/** Takes the requests of a bidirectional stream, in order, on the event loop of its call. */
public interface RequestListener<Q> {
  /**
   * The next request comes only while the call {@linkplain Call#isReady is ready} and not
   * {@linkplain Call#pauseRequests paused}.
   */
  void onRequest(Q request);

  /**
   * The client sends no more requests, and still reads. With JSON this follows the body at once.
   */
  default void onHalfClose() {}
}
