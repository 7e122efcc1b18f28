package dev.balsa.net.tcp;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Stands last in the pipeline of a listening socket and hears why no connection could be accepted,
 * as when no file is free. Netty tries again after a second; this tells of it once a minute, where
 * Netty would write a line each time, on the thread that serves the connections.
 */
public final class AcceptErrors extends ChannelInboundHandlerAdapter {
  private static final long SAY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Consumer<Throwable> told;
  private long saidNanos = System.nanoTime() - SAY_NANOS;

  /** Tells {@code told}, which must not block. */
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
