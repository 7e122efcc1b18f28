package dev.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.NetEvent.Refused;
import dev.balsa.node.admission.RefusalReason;
import dev.balsa.testing.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which peers can fence the directory of a member that has no known peers. */
class PeerStoreTest {
  @TempDir Path folder;

  private static Refused refusal(RefusalReason reason, boolean byPeer) {
    return new Refused(Direction.OUTBOUND, byPeer, 1, null, reason, "there was another");
  }

  @ParameterizedTest
  @EnumSource(names = {"DIRECTORY_CHANGED", "PLACE_TAKEN"})
  void blankDirectoryIsFencedByAnyPeer(RefusalReason reason) throws Exception {
    try (DataDirectory directory = DataDirectory.open(folder, 7, 3, Bootstrap.JOINING);
        PeerStore keeper = new PeerStore(directory, true)) {
      keeper.on(refusal(reason, false));
      assertThat(keeper.fenced().isDone()).isFalse();
      keeper.on(refusal(reason, true));
      assertThat(Await.result(keeper.fenced()))
          .hasMessageContaining("this member ID was previously used with another data directory");
    }
  }

  /** Closing the store waits for its writer thread, so any fencing would have happened by then. */
  @Test
  void otherRejectionsDoNotFence() throws Exception {
    try (DataDirectory directory = DataDirectory.open(folder, 7, 3, Bootstrap.JOINING)) {
      PeerStore intact = new PeerStore(directory, false);
      intact.on(refusal(RefusalReason.DIRECTORY_CHANGED, true));
      intact.on(refusal(RefusalReason.PLACE_TAKEN, true));
      intact.close();
      assertThat(intact.fenced().isDone()).isFalse();
      PeerStore blank = new PeerStore(directory, true);
      blank.on(refusal(RefusalReason.UNKNOWN_MEMBER, true));
      blank.on(refusal(RefusalReason.WRONG_MEMBER, true));
      blank.close();
      assertThat(blank.fenced().isDone()).isFalse();
    }
  }
}
