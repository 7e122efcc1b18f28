package dev.balsa.server.transport;

import dev.balsa.kv.requests.KvError;
import dev.balsa.server.error.ApiError;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import org.jspecify.annotations.Nullable;

/** Rejects request bodies based on their headers, before they are read. */
public final class BodyRules {
  private BodyRules() {}

  /** Returns the error with which to reject a request's body, or null if it is acceptable. */
  public static @Nullable ApiError rejection(HttpRequest request, int bytesMax) {
    if (HttpUtil.getContentLength(request, 0L) > bytesMax) {
      return tooLarge();
    }
    String encoding = request.headers().get(HttpHeaderNames.CONTENT_ENCODING, "identity");
    return encoding.equalsIgnoreCase("identity")
        ? null
        : ApiError.of(
                ApiError.INVALID_ARGUMENT,
                "balsa: Content-Encoding " + encoding + " is not supported")
            .with(HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE);
  }

  public static ApiError tooLarge() {
    return ApiError.of(KvError.TOO_LARGE).with(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
  }
}
