package dev.balsa.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Configuration;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that voters are never evicted. */
class KnownPeersTest {
  private static final int PLACES = 20;

  private final KnownPeers peers = new KnownPeers(List.of(), PLACES);

  private static Identity identity(long member) {
    return new Identity(1, member, 10 * member, 1, List.of(5L));
  }

  private static Configuration voting(long... members) {
    return new Configuration(LongStream.of(members).sorted().boxed().toList());
  }

  private List<Long> kept() {
    return peers.kept().stream().map(KnownPeer::memberId).toList();
  }

  private void meet(long first, long last) {
    LongStream.rangeClosed(first, last).forEach(member -> peers.remember(identity(member)));
  }

  @Test
  void evictsOldestNonVoter() {
    peers.configured(voting(1, 3));
    meet(1, PLACES + 1);
    assertThat(kept()).hasSize(PLACES).startsWith(1L, 3L, 4L);
    peers.remember(new Identity(1, 3, 30, 2, List.of(6L, 5L)));
    assertThat(peers.kept()).endsWith(new KnownPeer(3, 30, 2, 6));
  }

  /** Member 3 repeatedly loses its data and is replaced, each time with a new ID. */
  @Test
  void retainsVoterAfterManyReplacementsOfAnother() {
    peers.configured(voting(1, 2, 3));
    peers.remember(identity(2));
    long third = 3;
    for (long directory = 1; directory <= 2 * PLACES; directory++) {
      long next = MemberId.successor(3, new Random(directory)::nextLong);
      peers.remember(identity(next));
      peers.configured(voting(1, 2, third, next));
      peers.configured(voting(1, 2, next));
      third = next;
    }
    assertThat(kept()).contains(2L);
  }

  @Test
  void retainsNewAndPreviousVoters() {
    meet(1, 2 * Configuration.VOTERS_MAX + PLACES);
    long[] first = LongStream.rangeClosed(1, Configuration.VOTERS_MAX).toArray();
    long[] then = LongStream.rangeClosed(10, 9 + Configuration.VOTERS_MAX).toArray();
    assertThat(kept()).doesNotContain(1L, 9L, 10L, 18L);
    peers.configured(voting(first));
    assertThat(kept()).contains(1L, 9L).doesNotContain(10L);
    peers.configured(voting(then));
    assertThat(kept()).contains(1L, 9L, 10L, 18L).hasSize(PLACES);
  }

  @Test
  void limitsPeersInMemory() {
    meet(1, KnownPeers.SEEN_MAX);
    peers.configured(voting(1));
    assertThat(kept()).contains(1L);
    meet(1000, 1000);
    peers.configured(voting(1, 2));
    assertThat(kept()).contains(1L).doesNotContain(2L);
    List<Long> all = new ArrayList<>(kept());
    assertThat(all).hasSize(PLACES).contains(1000L);
  }
}
