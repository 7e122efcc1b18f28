package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.codec.Codec;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberSettings;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that application code, whether a future's callback or a function argument, never runs on a
 * member's thread. Every public method that returns a future is found by reflection, so new methods
 * are covered automatically.
 */
class ProgramThreadsTest {
  private static final MemberSettings QUICK = Clusters.withRequestTimeout(500);

  @TempDir Path root;

  /** The threads on which application code ran, by the method that received the code. */
  private final Map<String, Thread> threads = new ConcurrentSkipListMap<>();

  /** Calls every method that returns a future, and returns the futures by method name. */
  private Map<String, CompletableFuture<?>> callEverything(EmbeddedMember balsa) throws Exception {
    Map<String, CompletableFuture<?>> responses = new TreeMap<>();
    for (Object face :
        List.of(
            balsa,
            balsa.value("value", Integer.class),
            balsa.map("map", Codec.text(Integer.class), Codec.json(Integer.class)),
            balsa.deque("list", Integer.class),
            balsa.counter("counter"))) {
      for (Method method : face.getClass().getMethods()) {
        if (Future.class.isAssignableFrom(method.getReturnType())) {
          String name = face.getClass().getSimpleName() + "." + method.getName();
          name += method.getParameterCount();
          responses.put(name, call(name, face, method));
        }
      }
    }
    return responses;
  }

  private CompletableFuture<?> call(String name, Object face, Method method)
      throws IllegalAccessException, InvocationTargetException {
    List<Object> arguments = new ArrayList<>();
    for (Class<?> type : method.getParameterTypes()) {
      UnaryOperator<Object> function =
          argument -> {
            threads.put(name + " function", Thread.currentThread());
            return argument;
          };
      Callable<Object> task = () -> function.apply(1);
      arguments.add(
          type == UnaryOperator.class
              ? function
              : type == Callable.class ? task : type == long.class ? 2L : (Object) 1);
    }
    CompletableFuture<?> response = (CompletableFuture<?>) method.invoke(face, arguments.toArray());
    return response.whenComplete(
        (result, failure) -> threads.put(name + " answer", Thread.currentThread()));
  }

  private static void awaitAll(Map<String, CompletableFuture<?>> responses) throws Exception {
    for (Map.Entry<String, CompletableFuture<?>> response : responses.entrySet()) {
      if (!response.getKey().startsWith("Balsa.terminated")) {
        try {
          Await.result(response.getValue());
        } catch (ExecutionException failure) {
          assertThat(failure).isNotNull();
        }
      }
    }
  }

  /** With {@link #QUICK}, a request can time out even though a majority is running. */
  private static void setDespiteTimeouts(DistributedValue<Integer> value) {
    Await.until(
        "a write succeeds",
        () -> {
          try {
            value.set(1);
            return true;
          } catch (RequestFailedException timedOut) {
            return false;
          }
        });
  }

  private void assertOwnThreads() {
    assertThat(threads).isNotEmpty();
    assertThat(threads)
        .allSatisfy((name, thread) ->
            assertThat(thread.isVirtual() || thread.equals(Thread.currentThread()))
                .as("%s ran on %s", name, thread)
                .isTrue());
  }

  @Test
  void coversAllPublicTypesWithFutures() throws Exception {
    Path classes =
        Path.of(EmbeddedMember.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Set<String> withFutures = new TreeSet<>();
    try (Stream<Path> files = Files.list(classes.resolve("dev/balsa"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        String name = file.getFileName().toString().replace(".class", "");
        Class<?> type = Class.forName("dev.balsa." + name);
        if (Modifier.isPublic(type.getModifiers())
            && Stream.of(type.getMethods())
                .anyMatch(method -> Future.class.isAssignableFrom(method.getReturnType()))) {
          withFutures.add(type.getSimpleName());
        }
      }
    }
    assertThat(withFutures)
        .as("callEverything has one of each")
        .containsExactly(
            "Balsa", "Replicated", "ReplicatedCounter", "ReplicatedList", "ReplicatedMap");
  }

  @Test
  @SystemTest
  void callbacksAndFunctionsAvoidMemberThreads() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root)) {
      awaitAll(callEverything(members.get(members.leader())));
      awaitAll(callEverything(members.get(members.follower())));
      assertOwnThreads();
    }
  }

  @Test
  @SystemTest
  void timeoutsAndCloseAvoidMemberThreads() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root, cluster -> cluster.settings(QUICK))) {
      EmbeddedMember alone = members.get(1);
      setDespiteTimeouts(alone.value("value", Integer.class)); // opens its session
      members.stop(2);
      members.stop(3);
      awaitAll(callEverything(alone));
      assertOwnThreads();
      threads.clear();
      Map<String, CompletableFuture<?>> pending = callEverything(alone);
      alone.close();
      awaitAll(pending);
      Await.result(pending.get("Balsa.terminated0"));
      assertOwnThreads();
    }
  }

  /** Regression test for callbacks that send another request and wait for it. */
  @Test
  @SystemTest
  void blockingCallbacksDelayNeitherMemberNorClose() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root, cluster -> cluster.settings(QUICK))) {
      DistributedValue<Integer> value = members.get(1).value("value", Integer.class);
      setDespiteTimeouts(value);
      members.stop(2);
      members.stop(3);
      CompletableFuture<Integer> asksAgain = value.getAsync().exceptionally(failure -> value.get());
      CompletableFuture<Void> never = new CompletableFuture<>();
      CompletableFuture<Object> blocks = value.getAsync().handle((read, failure) -> never.join());
      Await.until("the callback returns", asksAgain::isDone);
      members.start(2);
      assertThat(members.get(1).waitUntilReady(Await.TIMEOUT)).isTrue();
      members.stop(1);
      members.start(1);
      assertThat(blocks).isNotDone();
      never.complete(null);
    }
  }
}
