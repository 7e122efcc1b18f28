package dev.balsa.net.tcp;

import dev.balsa.net.tls.CurrentCertificates;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/** Starts TLS on an inbound connection if the peer does, and then removes itself. */
final class TlsDetector extends ByteToMessageDecoder {
  /** The type of the first record of a TLS connection. No frame starts with this byte. */
  private static final byte HANDSHAKE = 0x16;

  private final CurrentCertificates certificates;

  TlsDetector(CurrentCertificates certificates) {
    this.certificates = certificates;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (in.getByte(in.readerIndex()) == HANDSHAKE) {
      ctx.pipeline().addAfter(ctx.name(), null, certificates.newServerHandler());
    }
    ctx.pipeline().remove(this);
  }
}
