package dev.balsa.testkit.recipes;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.Machine;
import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionMembership;
import dev.balsa.recipes.Transaction;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.TestCluster;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls every method of the API in code that may be retried, without joining a transaction. */
class TransactionBodyTest {
  /** The methods that neither read nor change the cluster, and start nothing. */
  private static final Set<String> LOCAL =
      Set.of(
          """
          Balsa.value Balsa.map Balsa.deque Balsa.counter Balsa.ids Balsa.set Balsa.lock
          Balsa.etcdLock Balsa.readWriteLock Balsa.election Balsa.etcdElection Balsa.latch
          Balsa.barrier Balsa.queue Balsa.machine Balsa.terminated Balsa.clock Balsa.sleep
          BalsaMember.machine BalsaMember.status BalsaMember.metrics BalsaMember.self
          BalsaMember.clusterName BalsaMember.raftLeader BalsaMember.members
          BalsaMember.isRaftLeader
          DistributedMap.asMap DistributedMap.near DistributedSet.asSet NearCache.close
          DistributedQueue.asBlockingQueue BlockingQueue.remainingCapacity
          Map.keySet Map.values Map.entrySet Entry.getKey Entry.getValue Entry.equals Entry.hashCode
          MapPage.entries MapPage.revision MapPage.hasNext DistributedBarrier.parties
          DistributedLock.current DistributedLock.holdCount DistributedLock.isHeldByCurrentThread
          DistributedLock.newCondition DistributedReadWriteLock.readLock
          DistributedReadWriteLock.writeLock Hold.token Hold.isHeld Delivery.value Delivery.attempt
          LeaderElection.isLeader Registration.hold Registration.terminated
          Subscription.terminated Subscription.close
          Balsa.partitions PartitionGroup.size PartitionGroup.partitionOf Balsa.metrics
          PartitionMembership.owned PartitionMembership.failing
          """
              .split("\\s+"));

  /** Like a sequence in SQL, it is safe to repeat, and its result depends on no other data. */
  private static final String NEXT_ID = "IdGenerator.next";

  /** The interfaces that the application implements, or that have no running instance. */
  private static final Set<String> UNRELATED =
      Set.of(
          "BlockingTask",
          "LeaderListener",
          "PartitionTask",
          "ClientBuilder",
          "MemberBuilder",
          "Machine",
          "Transaction",
          "MapChange");

  static final class Echo implements Machine<String, String, String> {
    @Override
    public String apply(String command) {
      return command;
    }

    @Override
    public String save() {
      return "";
    }

    @Override
    public void load(String saved) {}
  }

  private static TestCluster start() {
    return new TestCluster(1, 1, member -> member.machine(Echo::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client", "etcd", "another instance", "compute"})
  @FaultsTest
  void everyCallIsRejectedUnlessItIsLocal(String kind) throws Exception {
    try (TestCluster cluster = start()) {
      Balsa balsa =
          switch (kind) {
            case "client" -> cluster.client();
            case "etcd" -> cluster.etcdClient();
            default -> cluster.member(1);
          };
      Balsa runner = kind.equals("another instance") ? cluster.client() : balsa;
      Consumer<Runnable> inBody =
          kind.equals("compute")
              ? call ->
                  runner
                      .value("computed", String.class)
                      .compute(absent -> {
                        call.run();
                        return null;
                      })
              : call -> runner.runInTransaction(tx -> call.run());
      Set<String> wrong = new TreeSet<>();
      for (Object target : targets(balsa)) {
        for (Method method : methods(target)) {
          inBody.accept(() -> check(target, method, wrong));
        }
      }
      assertThat(wrong).isEmpty();
    }
  }

  @Test
  void everyInterfaceHasTarget() throws Exception {
    Set<String> covered = new HashSet<>(UNRELATED);
    try (TestCluster cluster = start()) {
      for (Object target : targets(cluster.member(1))) {
        interfaces(target.getClass()).forEach(type -> covered.add(type.getSimpleName()));
      }
    }
    Path api = Path.of("../../library/balsa/src/main/java/dev/balsa");
    assertThat(covered)
        .containsAll(declaredInterfaces(api))
        .containsAll(declaredInterfaces(api.resolve("recipes")));
  }

  private static List<String> declaredInterfaces(Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = file.getFileName().toString().replace(".java", "");
        if (Files.readString(file).contains("interface " + name)) {
          names.add(name);
        }
      }
    }
    return names;
  }

  private static List<Object> targets(Balsa balsa) throws InterruptedException {
    var map = balsa.map("m", String.class);
    map.putAll(Map.of("a", "a", "b", "b"));
    var set = balsa.set("s", String.class);
    set.add("a");
    var queue = balsa.queue("q", String.class);
    List.of("a", "b").forEach(queue::put);
    var near = map.near(ofSeconds(60));
    near.get("a");
    var lock = balsa.lock("entered");
    lock.lock();
    Hold hold = balsa.lock("held").acquire();
    List<Object> targets = new ArrayList<>();
    targets.addAll(List.of(map, near, map.page(1), map.asMap(), map.asMap().keySet()));
    targets.addAll(List.of(map.asMap().values(), map.asMap().entrySet()));
    targets.addAll(List.of(map.asMap().entrySet().iterator().next(), set, set.asSet()));
    targets.addAll(List.of(map.asMap().keySet().iterator(), queue.asBlockingQueue().iterator()));
    targets.addAll(List.of(queue, queue.asBlockingQueue(), queue.receive(), lock, hold));
    targets.addAll(List.of(balsa.value("v", String.class), balsa.deque("d", String.class)));
    targets.addAll(List.of(balsa.counter("c"), balsa.ids("i"), balsa.readWriteLock("rw")));
    targets.addAll(List.of(balsa.semaphore("s", 1), balsa.latch("l", 1), balsa.barrier("b", 1)));
    targets.addAll(List.of(balsa.election("e").campaign(), map.register("r", "r")));
    targets.addAll(List.of(hold.onLost(() -> {}), balsa.partitions("p", 2)));
    targets.add(balsa.partitions("joined", 2).join((_, _) -> {}));
    targets.add(
        balsa instanceof BalsaMember member
            ? member.machine(Echo.class)
            : balsa.machine("Echo", String.class, String.class));
    targets.add(balsa);
    return targets;
  }

  private static Stream<Class<?>> interfaces(Class<?> type) {
    Stream<Class<?>> parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()));
    return Stream.concat(
        Stream.<Class<?>>of(type).filter(Class::isInterface),
        parents.flatMap(TransactionBodyTest::interfaces));
  }

  /** Returns {@code close} last, so that a wrongly accepted one hides no other mistake. */
  private static List<Method> methods(Object target) {
    return interfaces(target.getClass())
        .filter(type -> !type.getName().contains(".internal."))
        .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .filter(method -> !List.of(method.getParameterTypes()).contains(Transaction.class))
        .distinct()
        .sorted(
            Comparator.comparing((Method method) -> method.getName().equals("close"))
                .thenComparing(Method::toString))
        .toList();
  }

  private static void check(Object target, Method method, Set<String> wrong) {
    boolean isAllowed =
        interfaces(target.getClass())
            .map(type -> type.getSimpleName() + "." + method.getName())
            .anyMatch(name -> LOCAL.contains(name) || name.equals(NEXT_ID));
    // Unlike other subscriptions, it writes when it is closed.
    isAllowed &= !(target instanceof PartitionMembership && method.getName().equals("close"));
    Throwable failure = null;
    try {
      Object[] arguments =
          Arrays.stream(method.getParameterTypes())
              .map(type -> argument(type, target, method))
              .toArray();
      // An iteration reads only when it advances.
      switch (method.invoke(target, arguments)) {
        case Iterator<?> iterator -> iterator.next();
        case Spliterator<?> spliterator -> spliterator.tryAdvance(element -> {});
        case Stream<?> stream -> stream.sequential().forEach(element -> {});
        case null, default -> {}
      }
    } catch (InvocationTargetException thrown) {
      failure = thrown.getCause();
    } catch (ReflectiveOperationException | RuntimeException thrown) {
      failure = thrown;
    }
    boolean isRejected =
        failure instanceof IllegalStateException
            && String.valueOf(failure.getMessage()).contains("transaction");
    boolean isUnsupported =
        failure instanceof UnsupportedOperationException && target instanceof Collection;
    boolean isPremature = target instanceof Iterator && method.getName().equals("remove");
    // Unlike a set, a plain collection is equal only to itself.
    boolean isIdentity =
        target instanceof Collection
            && !(target instanceof Set)
            && Set.of("equals", "hashCode").contains(method.getName());
    if (isRejected == (isAllowed || isIdentity) && !isUnsupported && !isPremature) {
      wrong.add(target.getClass().getSimpleName() + "." + method.getName() + ": " + failure);
    }
  }

  private static Object argument(Class<?> type, Object target, Method method) {
    boolean hasEntries = target.getClass().getSimpleName().contains("Entr");
    Object element = hasEntries && target instanceof Set ? Map.entry("a", "a") : "a";
    if (type == Object.class && method.getName().equals("equals")) {
      return target instanceof Map ? Map.of("a", "a") : Set.of(element);
    }
    List<Object> candidates =
        List.of(
            element,
            ofSeconds(1),
            TimeUnit.SECONDS,
            String.class,
            Codec.utf8(),
            new TypeToken<String>() {},
            new ArrayList<>(List.of(element)),
            Map.of("a", "a"),
            new Object[0],
            Path.of("unused"));
    if (type.isPrimitive()) {
      return 1;
    }
    if (type == String.class && method.getName().startsWith("add")) {
      return "127.0.0.1:1";
    }
    return candidates.stream().filter(type::isInstance).findFirst().orElseGet(() -> lambda(type));
  }

  private static Object lambda(Class<?> type) {
    return Proxy.newProxyInstance(
        TransactionBodyTest.class.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) ->
            switch (method.getReturnType().getSimpleName()) {
              case "boolean" -> false;
              case "int" -> 0;
              default ->
                  method.getDeclaringClass().getSimpleName().equals("IntFunction")
                      ? new Object[0]
                      : null;
            });
  }
}
