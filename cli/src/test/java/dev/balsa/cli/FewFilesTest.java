package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that may open few files, among clients that connect and ask nothing. */
@SystemTest
class FewFilesTest {

  /** The jar of the program is one file; a class path may have many. */
  private static final int FILES_MAX =
      64 + System.getProperty("java.class.path").split(File.pathSeparator, -1).length;

  private static final int IDLE_CLIENTS = 200;

  /** More than two segments. */
  private static final int WRITES = 40;

  @TempDir Path folder;

  @Test
  void idleClientsLeaveItFilesForItsLog() throws Exception {
    List<Socket> idle = new ArrayList<>();
    List<SpawnedMember> members =
        SpawnedMember.cluster(1, "ulimit -n " + FILES_MAX, folder, SpawnedMember.Console.FILE);
    try (SpawnedMember member = members.getFirst()) {
      Await.until("a write", () -> set(member, "first", "value") == 0);
      int clientPort = Integer.parseInt(member.endpoint().replaceAll(".*:", ""));
      for (int i = 0; i < IDLE_CLIENTS; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), clientPort));
        idle.add(new Socket(InetAddress.getLoopbackAddress(), member.peerPort()));
      }
      String megabyte = "x".repeat(1_000_000);
      for (int i = 0; i < WRITES; i++) {
        int write = i;
        Await.until("write " + i, () -> set(member, "key" + write % 4, megabyte) == 0);
        assertThat(member.isAlive()).as(printed()).isTrue();
      }
      assertThat(printed()).contains("connections at a time, not 4096", "ulimit -n");
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  private static int set(SpawnedMember member, String key, String value) {
    return Run.client("set", "--endpoints", member.endpoint(), key, value).code();
  }

  private String printed() throws IOException {
    return Files.readString(folder.resolve("out-1"));
  }
}
