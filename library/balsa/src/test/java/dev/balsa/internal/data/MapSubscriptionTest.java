package dev.balsa.internal.data;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.RealThreads;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.Subscription;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MapSubscriptionTest {
  @Test
  void permanentFailureReachesTheApplication() {
    var denied = new RejectedException(RejectedException.Reason.PERMISSION_DENIED, "denied");
    List<WatchListener> listeners = new ArrayList<>();
    try (Subscription subscription = subscribe(listeners)) {
      listeners.getFirst().onFailure(denied);

      assertThatThrownBy(() -> subscription.terminated().get(30, TimeUnit.SECONDS))
          .hasCause(denied);
    }
  }

  private static Subscription subscribe(List<WatchListener> listeners) {
    Watch idle =
        new Watch() {
          @Override
          public void resume() {}

          @Override
          public void close() {}
        };
    Backend backend =
        (Backend)
            Proxy.newProxyInstance(
                Backend.class.getClassLoader(),
                new Class<?>[] {Backend.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("requestTimeoutMillis")) {
                    return 1000;
                  }
                  if (method.getName().equals("stopped")) {
                    return CompletableFuture.completedFuture(null);
                  }
                  if (!method.getName().equals("watch")) {
                    return RealThreads.INSTANCE;
                  }
                  listeners.add((WatchListener) arguments[2]);
                  return idle;
                });
    return new MapSubscription<String, String>(
            new Requests(backend),
            DeleteRangeRequest.prefix(Bytes.utf8("/map/m/")).keys(),
            change -> new MapChange.Gap<>(change.revision()),
            change -> {})
        .start(() -> 0, false);
  }
}
