package dev.balsa.server;

import dev.balsa.core.Bytes;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.events.EventHub;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** A real single-member cluster in this process, listening on a free client port. */
public final class RunningMember implements AutoCloseable {
  public final EmbeddedMember member;
  public final ApiServer server;

  public RunningMember(Path directory) throws IOException {
    this(directory, TestSettings.SERVER);
  }

  public RunningMember(Path directory, ServerSettings settings) throws IOException {
    EventHub events = new EventHub(1, Bytes::utf8);
    member =
        MemberConfig.at("127.0.0.1:" + Ports.reserve())
            .settings(TestSettings.MEMBER)
            .directory(directory)
            .observer(events)
            .start(1);
    server =
        ApiServers.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            ServedMember.of(member, events),
            settings);
  }

  public InetSocketAddress address() {
    return server.boundAddress();
  }

  @Override
  public void close() {
    server.close();
    member.close();
  }
}
