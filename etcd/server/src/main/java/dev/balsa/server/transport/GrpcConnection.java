package dev.balsa.server.transport;

import dev.balsa.server.limits.ClientName;
import dev.balsa.server.limits.Connections;
import dev.balsa.server.memory.MemoryAccount;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/** The state shared by the calls of one connection. Confined to the connection's event loop. */
final class GrpcConnection {
  final Channel channel;
  final DataFrames frames;
  final MemoryAccount memory;
  final String clientName;
  final @Nullable String commonName;
  private final Connections.Admitted admitted;
  private int calls;

  GrpcConnection(Channel channel, Connections.Admitted admitted, MemoryAccount memory) {
    this.memory = memory;
    this.channel = channel;
    this.frames = new DataFrames(channel);
    this.admitted = admitted;
    this.clientName = ClientName.of(channel);
    this.commonName = ClientName.commonName(channel);
  }

  void callStarted() {
    if (calls++ == 0) {
      admitted.markBusy();
    }
  }

  void callEnded() {
    if (--calls == 0) {
      admitted.markIdle();
    }
  }
}
