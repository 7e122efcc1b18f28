package dev.balsa.lab.page;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.workload.Requests;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Carries out the page's actions on the nodes of a lab, with the same names as for simulated ones.
 * Safe for use by many threads.
 */
public final class LabActions {
  /** Time after which the page gets the message that a write was not answered. */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  /** The most actions in one request: all links of the largest lab. */
  private static final int ACTIONS_MAX = 100;

  private final LocalCluster cluster;

  /** Creates the actions for the nodes of a cluster. */
  public LabActions(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Carries out a list of actions.
   *
   * @param actions objects with {@code what}, {@code one}, and for some {@code two} or {@code text}
   * @throws IOException naming the action that failed, and the reason
   * @throws IllegalArgumentException if there is no such action or node
   */
  void act(JsonNode actions) throws IOException {
    if (!actions.isArray()) {
      throw new IllegalArgumentException("expected an array of actions");
    }
    if (actions.size() > ACTIONS_MAX) {
      throw new IllegalArgumentException("more than " + ACTIONS_MAX + " actions at once");
    }
    for (JsonNode action : actions) {
      act(action.path("what").asString(), action);
    }
  }

  private void act(String what, JsonNode action) throws IOException {
    if (what.equals("heal")) {
      cluster.healPartitions();
      return;
    }
    long one = node(action.path("one"));
    switch (what) {
      case "start" -> cluster.start(one);
      case "kill" -> cluster.process(one).kill();
      case "interrupt" -> cluster.process(one).interrupt();
      case "pause" -> cluster.process(one).pause();
      case "resume" -> cluster.process(one).resume();
      case "cut" -> link(one, node(action.path("two")), true);
      case "mend" -> link(one, node(action.path("two")), false);
      case "propose" -> write(one, Recording.JSON.readTree(action.path("text").asString()));
      default -> throw new IllegalArgumentException("there is no action '" + what + "'");
    }
  }

  private long node(JsonNode number) {
    long node = number.asLong();
    if (!cluster.ids().contains(node)) {
      throw new IllegalArgumentException("there is no node " + node);
    }
    return node;
  }

  /** Either end can cut a link, so both must mend it. */
  private void link(long from, long to, boolean isCut) throws IOException {
    if (!cluster.isAlive(from)) {
      return;
    }
    Set<Long> others = new TreeSet<>(cluster.partitionedFrom(from));
    if (isCut ? others.add(to) : others.remove(to)) {
      cluster.partition(from, others);
    }
  }

  private void write(long node, JsonNode command) throws IOException {
    if (!command.isObject()) {
      throw new IllegalArgumentException("a write is an object with a key and its value");
    }
    for (Map.Entry<String, JsonNode> pair : command.properties()) {
      try {
        cluster
            .client(node)
            .call(Rpc.PUT, Requests.put(pair.getKey(), pair.getValue().asString()), WRITE_TIMEOUT);
      } catch (ClientException e) {
        String problem = e.responded() ? " returned an error: " : " did not respond: ";
        throw new IOException("node " + node + problem + e.reason(), e);
      }
    }
  }
}
