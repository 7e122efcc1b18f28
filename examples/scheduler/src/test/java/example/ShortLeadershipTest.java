package example;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.Balsa;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Ends a leadership before the scheduler's {@code onLeader} callback is called. */
@BalsaTest(members = 1)
class ShortLeadershipTest {
  private final List<String> followerCalls = new ArrayList<>();

  @Test
  void onFollowerWorksWithoutOnLeader(TestCluster cluster) {
    Balsa balsa = cluster.client();
    LeaderElection election = balsa.election("scheduler");
    election.onLeader(hold -> {
      if (followerCalls.isEmpty()) {
        election.resign(); // Balsa then skips the callbacks that were registered later
      }
    });
    LeaderElection recording =
        proxy(
            LeaderElection.class,
            (self, method, args) ->
                method.getName().equals("onFollower")
                    ? election.onFollower(token -> record((LongConsumer) args[0], token))
                    : method.invoke(election, args));
    Balsa worker =
        proxy(
            Balsa.class,
            (self, method, args) ->
                method.getName().equals("election") ? recording : method.invoke(balsa, args));

    Scheduler.start(worker, "a", (job, attempt) -> {});
    cluster.advance(ofSeconds(5));

    assertEquals(List.of("returned"), followerCalls);
    assertEquals(Set.of("a"), Set.copyOf(Scheduler.owners(balsa).all().values()));
  }

  /** Records the outcome of a callback, because Balsa only logs its exceptions. */
  private void record(LongConsumer onFollower, long token) {
    try {
      onFollower.accept(token);
      followerCalls.add("returned");
    } catch (RuntimeException failure) {
      followerCalls.add(failure.toString());
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
