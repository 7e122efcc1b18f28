package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import org.junit.jupiter.api.Test;

@BalsaTest(members = 3)
class TicketOfficeTest {
  @Test
  void noSeatIsSoldTwiceAfterLeaderCrash(TestCluster cluster) {
    int first = cluster.leader();
    TicketOffice office = new TicketOffice(cluster.member(first));
    office.offer("1");
    office.offer("2");
    assertEquals("1", office.sell());
    cluster.kill(first);
    TicketOffice other = new TicketOffice(cluster.member(cluster.leader()));
    assertEquals("2", other.sell());
    assertNull(other.sell());
  }
}
