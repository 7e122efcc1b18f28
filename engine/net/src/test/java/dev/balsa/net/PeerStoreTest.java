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

/** Which peers can fence the directory of a member that knows none. */
class PeerStoreTest {
  @TempDir Path folder;

  private static Refused refusal(RefusalReason reason, boolean byPeer) {
    return new Refused(Direction.OUTBOUND, byPeer, 1, null, reason, "there was another");
  }

  @ParameterizedTest
  @EnumSource(names = {"DIRECTORY_CHANGED", "PLACE_TAKEN"})
  void whoHasNothingToLoseBelievesThatThereWasAnotherBeforeIt(RefusalReason reason)
      throws Exception {
    try (DataDirectory directory = DataDirectory.open(folder, 7, 3, Bootstrap.JOINING);
        PeerStore keeper = new PeerStore(directory, true)) {
      keeper.on(refusal(reason, false));
      assertThat(keeper.fenced().isDone()).isFalse();
      keeper.on(refusal(reason, true));
      assertThat(Await.result(keeper.fenced()))
          .hasMessageContaining("another data directory had this member id before");
    }
  }

  /** The verdicts are passed on by one thread, which has ended when the keeper is closed. */
  @Test
  void nobodyElseDoes() throws Exception {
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
