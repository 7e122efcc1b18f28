import dev.balsa.cli.server.Flags;
import dev.balsa.cli.server.ServerFlags;
import dev.balsa.cli.server.ServerLog;
import dev.balsa.server.Server;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Runs a member for each connection to a Unix socket, so that hundreds of tests share one warm JVM.
 *
 * <p>A client sends one flag per line, and then an empty line. It receives the server's usual line
 * when the member is ready, or else a stack trace. The member stops when the client's input ends.
 */
final class MemberHost {
  private MemberHost() {}

  static void main(String[] arguments) throws IOException {
    ServerLog.install(Flags.of(List.of(), Map.of()));
    try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(arguments[0]));
      while (true) {
        SocketChannel client = listener.accept();
        Thread.ofPlatform().start(() -> serve(client));
      }
    }
  }

  private static void serve(SocketChannel client) {
    BufferedReader in = new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8));
    List<String> flags = in.lines().takeWhile(line -> !line.isEmpty()).toList();
    PrintStream out =
        new PrintStream(Channels.newOutputStream(client), true, StandardCharsets.UTF_8);
    try (Server server = Server.start(ServerFlags.config(Flags.of(flags, System.getenv())))) {
      if (server.awaitReady()) {
        out.println("ready to serve client requests");
        in.readLine();
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      e.printStackTrace(out);
    } finally {
      out.close();
    }
  }
}
