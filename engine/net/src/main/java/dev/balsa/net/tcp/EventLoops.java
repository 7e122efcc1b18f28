package dev.balsa.net.tcp;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.ThreadFactory;

/**
 * The one thread that does all the work of a transport, on epoll where it can be had and on NIO
 * elsewhere.
 *
 * @param epoll which of the two
 */
public record EventLoops(
    EventLoopGroup group,
    EventLoop loop,
    Class<? extends Channel> channelType,
    Class<? extends ServerChannel> serverType,
    boolean epoll) {
  /*
   * Written for Netty 4.1 and 4.2, because frameworks decide which of them a program gets. The
   * groups below are in both; 4.2 calls them deprecated, and 4.1 lacks their successors. They are
   * made by if and else: for "epoll ? a : b" the compiler looks for a common superclass, and writes
   * one of 4.2 into the class file.
   */

  /** Whether epoll exists here and loads without a warning, which could block on a full console. */
  public static boolean canUseEpoll() {
    return isNativeCodeWelcome() && Epoll.isAvailable();
  }

  /** Starts no thread before the first use. */
  public static EventLoops named(String name) {
    ThreadFactory threads = task -> thread(task, name);
    if (canUseEpoll()) {
      return onEpoll(threads);
    } else {
      return onNio(threads);
    }
  }

  @SuppressWarnings("deprecation") // 4.1 has no other
  private static EventLoops onEpoll(ThreadFactory threads) {
    EventLoopGroup group = new EpollEventLoopGroup(1, threads);
    return new EventLoops(
        group, group.next(), EpollSocketChannel.class, EpollServerSocketChannel.class, true);
  }

  @SuppressWarnings("deprecation") // 4.1 has no other
  private static EventLoops onNio(ThreadFactory threads) {
    EventLoopGroup group = new NioEventLoopGroup(1, threads);
    return new EventLoops(
        group, group.next(), NioSocketChannel.class, NioServerSocketChannel.class, false);
  }

  private static Thread thread(Runnable task, String name) {
    Thread thread = new FastThreadLocalThread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Whether loading native code is allowed without a warning on standard error, which a library
   * must not cause. Java 21 has no such rule and no such method.
   */
  private static boolean isNativeCodeWelcome() {
    try {
      return (boolean)
          Module.class.getMethod("isNativeAccessEnabled").invoke(NetUtil.class.getModule());
    } catch (NoSuchMethodException beforeTheRule) {
      return true;
    } catch (IllegalAccessException | InvocationTargetException unexpected) {
      return false;
    }
  }
}
