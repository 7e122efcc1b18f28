package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with standard output and error on full pipes that are never read. */
@SystemTest
class UnreadConsoleTest {
  /** As much as a pipe of Linux holds, into both. */
  private static final String FULL_PIPES = "head -c 65536 /dev/zero; head -c 65536 /dev/zero >&2";

  @TempDir Path folder;
  private List<SpawnedMember> members = List.of();

  @AfterEach
  void stop() {
    members.forEach(SpawnedMember::close);
  }

  @Test
  void threeMembersElectALeaderWriteAndTerminate() throws Exception {
    members = SpawnedMember.cluster(3, FULL_PIPES, folder, SpawnedMember.Console.UNREAD);
    for (SpawnedMember member : members) {
      // Each of them has something to say of this.
      Await.until("a refused stranger", () -> isRefused(member.peerPort()));
    }
    for (SpawnedMember member : members) {
      Await.until(
          "a write at " + member.endpoint(),
          () -> Run.client("set", "--endpoints", member.endpoint(), "key", "value").code() == 0);
    }
    for (SpawnedMember member : members) {
      assertThat(member.terminate()).isEqualTo(128 + 15);
    }
  }

  private static boolean isRefused(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket
          .getOutputStream()
          .write("This is no handshake.\n\n\n\n".getBytes(StandardCharsets.US_ASCII));
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }
}
