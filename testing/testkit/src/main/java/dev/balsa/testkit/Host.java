package dev.balsa.testkit;

import dev.balsa.Balsa;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A machine that runs a member or a client, and perhaps an application, in successive processes.
 */
final class Host {
  enum Kind {
    MEMBER,
    CLIENT,
    ETCD_CLIENT
  }

  private final TestCluster cluster;
  private final Kind kind;
  private final int number;
  private final @Nullable Application application;
  private @Nullable Balsa client;

  /** Creates a host. The number of a member is its ID. */
  Host(TestCluster cluster, Kind kind, int number, @Nullable Application application) {
    this.cluster = cluster;
    this.kind = kind;
    this.number = number;
    this.application = application;
  }

  boolean isMember() {
    return kind == Kind.MEMBER;
  }

  int number() {
    return number;
  }

  /** Returns the current process, which must be running. */
  SimulatedProcess process() {
    return isMember() ? cluster.process(number) : cluster.process(Objects.requireNonNull(client));
  }

  /** Starts the member or client, unless it is running, and then the application. */
  void start() {
    switch (kind) {
      case MEMBER -> cluster.start(number);
      case CLIENT -> client = cluster.client(false, toString());
      case ETCD_CLIENT -> client = cluster.client(true, toString());
    }
    Application main = application;
    if (main != null) {
      Balsa balsa = isMember() ? cluster.member(number) : Objects.requireNonNull(client);
      cluster.scheduler().start(process(), "main of " + this, () -> run(main, balsa));
    }
  }

  private void run(Application main, Balsa balsa) {
    try {
      main.run(balsa);
    } catch (Throwable thrown) {
      cluster.scheduler().fail(new AssertionError(this + " ended with " + thrown, thrown));
    }
  }

  void kill() {
    apply(cluster::kill, cluster::kill);
  }

  void pause() {
    apply(cluster::pause, cluster::pause);
  }

  void resume() {
    apply(cluster::resume, cluster::resume);
  }

  void isolate() {
    apply(cluster::isolate, cluster::isolate);
  }

  private void apply(IntConsumer toMember, Consumer<Balsa> toClient) {
    if (isMember()) {
      toMember.accept(number);
    } else {
      toClient.accept(Objects.requireNonNull(client));
    }
  }

  @Override
  public String toString() {
    return (isMember() ? "member " : "client ") + number;
  }
}
