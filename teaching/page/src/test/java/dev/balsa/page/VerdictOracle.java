package dev.balsa.page;

import dev.balsa.simulator.history.Linearizability;
import dev.balsa.simulator.history.LinearizabilityResult;
import dev.balsa.simulator.history.Operation;
import dev.balsa.simulator.history.Register;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Judges a challenge by the definitions on the page. It reads only the event lines from which the
 * page draws, and shares no code with the challenges' own verdicts.
 */
final class VerdictOracle {
  private static final JsonMapper JSON = new JsonMapper();

  private record Item(long index, long term, String text) {}

  private record Election(int node, long term, List<Item> log) {}

  private record Commit(Item item, long term) {}

  private record Write(int node, long index, long term, int position) {}

  private final Map<Integer, List<Item>> logs = new HashMap<>();
  private final Map<Integer, JsonNode> states = new HashMap<>();
  private final Map<Integer, Long> terms = new HashMap<>();
  private final Map<Integer, Long> commitIndexes = new HashMap<>();
  private final Set<List<Integer>> cuts = new HashSet<>();
  private final List<Election> elections = new ArrayList<>();
  private final List<Commit> commits = new ArrayList<>();
  private final List<Operation<Register.Action>> history = new ArrayList<>();
  private final Map<Long, Long> calls = new HashMap<>();
  private final List<Write> waiting = new ArrayList<>();
  private final List<JsonNode> proposed = new ArrayList<>();
  private long time;
  private long round = -1;
  private int followedLeader;
  private boolean isLeaderDeposed;

  /** Reads event lines. Each round of deliveries takes 100 ms. */
  void read(String lines) {
    for (String text : lines.lines().toList()) {
      JsonNode line = JSON.readTree(text);
      long nanos = line.path("nanos").asLong();
      if (nanos % 100_000_000 >= 50_000_000 && nanos / 100_000_000 > round) {
        round = nanos / 100_000_000;
        followedLeader = followedLeader();
      }
      time++;
      read(line, line.path("node").asInt(0), nanos / 100_000_000 == round);
    }
  }

  private void read(JsonNode line, int node, boolean isDelivery) {
    List<Item> log = logs.computeIfAbsent(node, _ -> new ArrayList<>());
    switch (line.path("kind").asString()) {
      case "state" -> {
        states.put(node, line);
        terms.put(node, line.path("term").asLong());
      }
      case "cut" -> cuts.add(List.of(line.path("from").asInt(), line.path("to").asInt()));
      case "mended" -> cuts.remove(List.of(line.path("from").asInt(), line.path("to").asInt()));
      case "healed" -> cuts.clear();
      case "stopped" -> {
        waiting.removeIf(write -> write.node() == node);
        commitIndexes.remove(node);
      }
      case "role" -> {
        waiting.removeIf(write -> write.node() == node);
        terms.put(node, line.path("term").asLong());
        isLeaderDeposed |= isDelivery && node == followedLeader;
        if (line.path("role").asString().equals("leader")) {
          elections.add(new Election(node, terms.get(node), List.copyOf(log)));
        }
      }
      case "propose", "read" -> calls.put(line.path("id").asLong(), time);
      case "proposed" -> proposed.add(line);
      case "persist" -> persist(line, node, log);
      case "commit" -> commit(node, log, line.path("index").asLong());
      case "read-ready" -> {
        String value = Register.ABSENT;
        for (Item item : log.subList(0, line.path("index").asInt())) {
          value = item.text().contains("lunch") ? item.text() : value;
        }
        long call = calls.get(line.path("id").asLong());
        history.add(
            new Operation<>(history.size(), "", call, time, new Register.Action.Read(value)));
      }
      default -> {}
    }
  }

  private void persist(JsonNode line, int node, List<Item> log) {
    for (JsonNode entry : line.path("entries")) {
      Item item = new Item(entry.get(0).asLong(), entry.get(1).asLong(), entry.get(2).asString());
      log.subList((int) item.index() - 1, log.size()).clear();
      log.add(item);
    }
    for (JsonNode write : proposed) {
      Item item = log.get(write.path("index").asInt() - 1);
      waiting.add(new Write(node, item.index(), item.term(), history.size()));
      long call = calls.get(write.path("id").asLong());
      history.add(
          new Operation<>(
              history.size(), "", call, Operation.NEVER, new Register.Action.Write(item.text())));
    }
    proposed.clear();
  }

  private void commit(int node, List<Item> log, long index) {
    for (Item item : log.subList(commitIndexes.getOrDefault(node, 0L).intValue(), (int) index)) {
      commits.add(new Commit(item, terms.get(node)));
    }
    commitIndexes.put(node, index);
    for (Write write : List.copyOf(waiting)) {
      if (write.node() == node && write.index() <= index) {
        Operation<Register.Action> open = history.get(write.position());
        history.set(
            write.position(),
            new Operation<>(open.client(), "", open.invoked(), time, open.action()));
        waiting.remove(write);
      }
    }
  }

  private int followedLeader() {
    for (Map.Entry<Integer, JsonNode> leader : states.entrySet()) {
      int id = leader.getKey();
      long followers =
          states.values().stream()
              .filter(state -> is(state, "follower") && state.path("leader").asInt() == id)
              .filter(state -> state.path("term").equals(leader.getValue().path("term")))
              .filter(state -> !cuts.contains(List.of(id, state.path("node").asInt())))
              .count();
      if (is(leader.getValue(), "leader") && 2 * (followers + 1) > states.size()) {
        return id;
      }
    }
    return 0;
  }

  private static boolean is(JsonNode state, String role) {
    return state.path("running").asBoolean() && state.path("role").asString().equals(role);
  }

  /** Returns whether the failure that a challenge asks for has occurred. */
  boolean isBroken(String challenge) {
    return switch (challenge) {
      case "one-vote", "persisted-vote" ->
          elections.stream()
              .anyMatch(one ->
                  elections.stream()
                      .anyMatch(other -> one.term() == other.term() && one.node() != other.node()));
      case "election-restriction", "current-term-commit" ->
          commits.stream()
              .anyMatch(commit ->
                  elections.stream()
                      .anyMatch(election ->
                          election.term() > commit.term()
                              && !election.log().contains(commit.item())));
      case "consistency-check" ->
          commits.stream().map(Commit::item).distinct().count()
              > commits.stream().map(commit -> commit.item().index()).distinct().count();
      case "read-confirmation" ->
          !(new Linearizability(Linearizability.STEPS_MAX).check(Register.EMPTY, history)
              instanceof LinearizabilityResult.Linearizable);
      case "pre-vote" -> isLeaderDeposed;
      default -> throw new IllegalArgumentException(challenge);
    };
  }
}
