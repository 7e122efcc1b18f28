package dev.balsa.internal.member;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Clusters;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.internal.running.RunningMember;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.RealThreads;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
final class TerminationTest {
  @TempDir Path directory;

  @Test
  void fencedMemberReportsCauseEvenIfItsNodeStopsFirst() {
    MemberConfig cluster = Clusters.of(1).directory(directory);
    var fenced = new CompletableFuture<@Nullable Void>();
    var callbacks = new LinkedBlockingQueue<Runnable>();
    ApplicationThreads threads =
        override(
            ApplicationThreads.class,
            RealThreads.INSTANCE,
            "start",
            arguments -> {
              String name = (String) arguments[0];
              Runnable task = (Runnable) arguments[1];
              if (!name.equals("balsa-termination")) {
                return RealThreads.INSTANCE.start(name, task);
              }
              callbacks.add(task);
              return new Thread(task);
            });
    RunningMember parts = MemberAssembly.start(cluster, 1);
    parts = override(RunningMember.class, parts, "threads", none -> threads);
    parts = override(RunningMember.class, parts, "fenced", none -> fenced);
    var cause = new BalsaStartException(BalsaStartException.Kind.FENCED, "fenced", null);

    try (EmbeddedMember member = EmbeddedMember.on(cluster, parts, observer -> {})) {
      callbacks.clear();
      fenced.completeExceptionally(cause);
      Runnable onFenced = callbacks.remove();
      member.raftNode().close();
      Await.until("the node's callback", () -> !callbacks.isEmpty());
      callbacks.remove().run();
      onFenced.run();

      assertThatThrownBy(() -> Await.result(member.terminated())).cause().isSameAs(cause);
    }
  }

  private static <T> T override(
      Class<T> type, T target, String method, Function<Object[], Object> result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, called, arguments) ->
                called.getName().equals(method)
                    ? result.apply(arguments)
                    : called.invoke(target, arguments)));
  }
}
