package dev.balsa.bench.far;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Three members that connect through proxies, numbered from 1. Clients are not delayed. */
interface Cluster extends Closeable {
  int SIZE = 3;

  /** Waits until there is a leader, and returns it. */
  int awaitLeader() throws IOException, InterruptedException;

  /** Writes a random value. Thread-safe. */
  CompletableFuture<?> put(int member, int key, int bytes);

  /** Reads a key linearizably, and fails if it does not exist. Thread-safe. */
  CompletableFuture<?> read(int member, int key);

  /** Stops a member, and keeps its data. */
  void stop(int member) throws IOException, InterruptedException;

  /** Starts a stopped member, and returns as soon as it listens for its peers. */
  void start(int member) throws Exception;

  /** Returns the number of snapshots that a member has taken since its start. */
  long snapshotsTaken(int member) throws IOException;

  /** Returns whether a member has received a snapshot since its start. */
  boolean receivedSnapshot(int member) throws IOException;
}
