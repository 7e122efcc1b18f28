package dev.balsa.server;

import dev.balsa.net.Security;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.rpc.ServedMember;
import java.net.InetSocketAddress;
import java.util.function.LongSupplier;

/** Opens a client port for a member that a test has started. */
final class ApiServers {
  private ApiServers() {}

  static ApiServer start(InetSocketAddress address, ServedMember member, ServerSettings settings) {
    return start(address, member, settings, new Security.LoopbackOnly());
  }

  static ApiServer start(
      InetSocketAddress address, ServedMember member, ServerSettings settings, Security security) {
    return start(address, member, settings, security, System::nanoTime);
  }

  static ApiServer start(
      InetSocketAddress address,
      ServedMember member,
      ServerSettings settings,
      Security security,
      LongSupplier nanoClock) {
    ApiServer server = new ApiServer(member, settings, nanoClock);
    try {
      server.listen(address, security);
      return server;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }
}
