package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.BalsaMember;
import dev.balsa.recipes.DistributedValue;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@BalsaTest(members = 3)
class OrderNumbersTest {
  @Test
  void numbersStayUniqueWhenLeaderPauses(TestCluster cluster) {
    int first = cluster.leader();
    assertEquals(1, nextOrder(cluster.member(first)));
    cluster.pause(first); // a long garbage collection, say
    int second = cluster.leader(); // simulated time runs until there is another one
    assertEquals(2, nextOrder(cluster.member(second)));
    cluster.resume(first);
    assertEquals(3, nextOrder(cluster.member(first)));
    assertTrue(cluster.elapsed().compareTo(Duration.ofSeconds(15)) < 0);
  }

  private static int nextOrder(BalsaMember member) {
    DistributedValue<Integer> last = member.value("last-order", Integer.class);
    return last.update(number -> number == null ? 1 : number + 1);
  }
}
