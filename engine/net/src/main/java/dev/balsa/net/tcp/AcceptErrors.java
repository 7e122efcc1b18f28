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
  private static final long SAY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Consumer<Throwable> told;
  private long saidNanos = System.nanoTime() - SAY_NANOS;

  /** Creates a handler that reports to the given callback, which must not block. */
  public AcceptErrors(Consumer<Throwable> told) {
    this.told = told;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    long now = System.nanoTime();
    if (now - saidNanos >= SAY_NANOS) {
      saidNanos = now;
      told.accept(cause);
    }
  }
}
