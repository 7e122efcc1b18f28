package dev.balsa.net.tcp;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reports accept failures, such as file descriptor exhaustion, from the end of a listening socket's
 * pipeline. Netty retries every second and would log each failure on the event loop; this handler
 * reports at most one per minute.
 */
public final class AcceptErrors extends ChannelInboundHandlerAdapter {
  private static final long REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Consumer<Throwable> callback;
  private long reportedNanos = System.nanoTime() - REPORT_INTERVAL_NANOS;

  /** Creates a handler that reports to the given callback, which must not block. */
  public AcceptErrors(Consumer<Throwable> callback) {
    this.callback = callback;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    long now = System.nanoTime();
    if (now - reportedNanos >= REPORT_INTERVAL_NANOS) {
      reportedNanos = now;
      callback.accept(cause);
    }
  }
}
