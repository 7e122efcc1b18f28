/** The peer transport. */
@SuppressWarnings("module") // the targets of qualified exports are compiled later
module dev.balsa.net {
  requires static io.soabase.recordbuilder.core;
  requires static java.compiler; // for @Generated
  requires static org.jspecify;
  requires transitive dev.balsa.node;
  requires java.naming;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires io.netty.transport.unix.common;

  exports dev.balsa.net to
      dev.balsa;
  exports dev.balsa.net.tcp to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.testkit;
  exports dev.balsa.net.tls to
      dev.balsa,
      dev.balsa.client;
}
