package dev.balsa.lab.code;

import dev.balsa.lab.raft.AppendEntries;
import dev.balsa.lab.raft.AppendEntriesResponse;
import dev.balsa.lab.raft.Environment.PersistentState;
import dev.balsa.lab.raft.LogEntry;
import dev.balsa.lab.raft.Message;
import dev.balsa.lab.raft.RaftServer;
import dev.balsa.lab.raft.RequestVote;
import dev.balsa.lab.raft.RequestVoteResponse;
import dev.balsa.lab.raft.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds departures from the rules of Figure 2, usually long before they cause harm. Each check
 * holds for every correct reading of the figure. For example, a commit index may decrease, because
 * the literal rule for followers allows that.
 */
final class Figure2 {
  static final String FIGURE_8 = "Figure 8 (§5.4.2)";

  private static final String STATE = "Figure 2, State";
  private static final String ALL_SERVERS = "Figure 2, All Servers (§5.1)";
  private static final String FOLLOWERS = "Figure 2, Followers (§5.2)";
  private static final String CANDIDATES = "Figure 2, Candidates (§5.2)";
  private static final String LEADERS = "Figure 2, Leaders (§5.3)";
  private static final String REQUEST_VOTE = "Figure 2, RequestVote RPC (§5.2, §5.4)";
  private static final String APPEND_ENTRIES = "Figure 2, AppendEntries RPC (§5.3)";

  /** What a node has heard in its current term. */
  private static final class History {
    final Set<Integer> votes = new TreeSet<>();
    final Map<Integer, Integer> acknowledged = new TreeMap<>();
    final List<String> unappendedCommands = new ArrayList<>();
    boolean knowsLeader;
  }

  private final Stage stage;
  private final int size;
  private final Consumer<Finding> listener;
  private final List<History> histories;

  Figure2(Stage stage, int size, Consumer<Finding> listener) {
    this.stage = stage;
    this.size = size;
    this.listener = listener;
    this.histories = Stream.generate(History::new).limit(size).toList();
  }

  /** Notes that a client sends a command to a node. */
  void requested(int node, String command) {
    histories.get(node - 1).unappendedCommands.add(command);
  }

  /** Checks one turn. The results after the first departure have no meaning. */
  void check(Turn turn, RaftServer server) {
    History history = histories.get(turn.node() - 1);
    NodeState before = turn.before();
    NodeState after = turn.after();
    if (turn.cause() == Move.Kind.RESTART) {
      checkRestart(turn);
      history.votes.clear();
      return;
    }
    if (after.term() < before.term()) {
      report(STATE, turn, "lowered its currentTerm from %d to %d", before.term(), after.term());
    } else if (after.term() > before.term()) {
      history.votes.clear();
      history.acknowledged.clear();
      history.knowsLeader = false;
    }
    if (turn.cause() == Move.Kind.TIMEOUT) {
      checkTimeout(turn);
    }
    Envelope received = turn.received();
    if (received != null) {
      checkReceived(turn, received, history);
    }
    if (turn.isElection() && !isMajority(1 + history.votes.size())) {
      report(
          CANDIDATES,
          turn,
          "became leader with %d of %d votes for term %d, including its own",
          1 + history.votes.size(),
          size,
          after.term());
    } else if (after.role() == Role.CANDIDATE && isMajority(1 + history.votes.size())) {
      report(CANDIDATES, turn, "has votes from a majority, but did not become the leader");
    }
    if (stage.includes(Stage.REPLICATION)
        && (received == null || !(received.message() instanceof AppendEntries))) {
      checkOwnEntries(turn, history);
    }
    if (after.isLeader() && stage.includes(Stage.REPLICATION)) {
      checkLeader(turn, history, server);
    }
    for (Envelope envelope : turn.sent()) {
      checkSent(turn, envelope);
      if (stage.includes(Stage.RESTART)) {
        checkDurable(turn, envelope.message());
      }
    }
  }

  private void checkTimeout(Turn turn) {
    NodeState after = turn.after();
    if (after.role() == Role.FOLLOWER) {
      report(CANDIDATES, turn, "did not become a candidate when its election timer expired");
    } else if (after.term() <= turn.before().term()) {
      report(CANDIDATES, turn, "started an election, but did not increment currentTerm");
    } else if (after.votedFor() != turn.node()) {
      report(CANDIDATES, turn, "started an election, but did not set votedFor to its own id");
    }
    for (int peer = 1; peer <= size; peer++) {
      if (peer != turn.node() && firstSent(turn, peer, RequestVote.class) == null) {
        report(CANDIDATES, turn, "started an election, but sent node %d no RequestVote", peer);
      }
    }
  }

  /** Checks the changes to a log that no leader has requested. */
  private void checkOwnEntries(Turn turn, History history) {
    NodeState after = turn.after();
    int kept = turn.keptEntries();
    if (kept < turn.before().lastIndex()) {
      report(APPEND_ENTRIES, turn, "deleted entry %d without a request from a leader", kept + 1);
    } else if (after.commitIndex() > turn.before().commitIndex()
        && !turn.before().isLeader()
        && !after.isLeader()) {
      report(APPEND_ENTRIES, turn, "raised its commitIndex without a request from a leader");
    }
    for (LogEntry entry : after.log().subList(kept, after.lastIndex())) {
      if (!after.leads(entry.term())) {
        report(LEADERS, turn, "created an entry of term %d, which it does not lead", entry.term());
      } else if (!entry.isNoOp() && !history.unappendedCommands.remove(entry.command())) {
        report(LEADERS, turn, "appended \"%s\" more often than clients sent it", entry.command());
      }
    }
  }

  private void checkRestart(Turn turn) {
    NodeState after = turn.after();
    PersistentState disk = turn.disk();
    String format = "discarded in its constructor the %s that it had read from its disk";
    if (after.term() < disk.currentTerm()) {
      report(STATE, turn, format, "currentTerm");
    } else if (after.term() == disk.currentTerm()
        && disk.votedFor() != RaftServer.NONE
        && after.votedFor() != disk.votedFor()) {
      report(STATE, turn, format, "votedFor");
    } else if (turn.durableEntries() < disk.log().size()) {
      report(STATE, turn, format, "entries");
    } else if (after.termAt(after.commitIndex()) > 0) {
      report(STATE, turn, "started with commitIndex %d instead of 0", after.commitIndex());
    }
  }

  /** A node can crash after any handler, so its disk must hold whatever a message promises. */
  private void checkDurable(Turn turn, Message message) {
    String format = "sent %s, but has not persisted %s, which a crash would now erase";
    boolean isVote =
        message instanceof RequestVote
            || (message instanceof RequestVoteResponse vote && vote.voteGranted());
    if (turn.disk().currentTerm() < message.term()) {
      report(STATE, turn, format, name(message), "term " + message.term());
    } else if (isVote && turn.disk().votedFor() != turn.after().votedFor()) {
      report(STATE, turn, format, name(message), "its vote");
    } else if (message instanceof AppendEntriesResponse response
        && response.success()
        && turn.durableEntries() < lastIndex(response.request())) {
      report(STATE, turn, format, name(message), "entry " + (turn.durableEntries() + 1));
    }
  }

  private void checkReceived(Turn turn, Envelope received, History history) {
    Message message = received.message();
    NodeState before = turn.before();
    NodeState after = turn.after();
    // A node may drop a response that it no longer waits for without looking at its term.
    boolean isAwaited =
        switch (message) {
          case RequestVote _, AppendEntries _ -> true;
          case RequestVoteResponse _ ->
              before.role() == Role.CANDIDATE && received.requestTerm() == before.term();
          case AppendEntriesResponse _ -> before.leads(received.requestTerm());
        };
    if (isAwaited
        && message.term() > before.term()
        && (after.term() != message.term() || after.role() != Role.FOLLOWER)) {
      report(
          ALL_SERVERS,
          turn,
          "received %s with term %d while in term %d, and must adopt that term and become a follower",
          name(message),
          message.term(),
          before.term());
    } else if (message.term() <= before.term() && before.isLeader() && !after.isLeader()) {
      report(
          ALL_SERVERS,
          turn,
          "stepped down as leader of term %d on receiving %s with term %d, which is not higher",
          before.term(),
          name(message),
          message.term());
    } else if (after.term() == before.term()
        && before.votedFor() != RaftServer.NONE
        && after.votedFor() == RaftServer.NONE) {
      report(STATE, turn, "cleared votedFor, although it is still in term %d", after.term());
    } else if (after.term() > before.term()
        && after.votedFor() != RaftServer.NONE
        && after.votedFor() != received.from()) {
      report(STATE, turn, "entered term %d with votedFor = %d", after.term(), after.votedFor());
    }
    history.knowsLeader |= message instanceof AppendEntries && message.term() == after.term();
    switch (message) {
      case RequestVote request -> checkVote(turn, received.from(), request, history);
      case AppendEntries request -> checkAppend(turn, received.from(), request);
      case RequestVoteResponse response -> {
        if (response.voteGranted() && response.term() == after.term()) {
          history.votes.add(received.from());
        }
      }
      case AppendEntriesResponse response -> {
        if (response.success() && response.request().term() == after.term()) {
          history.acknowledged.merge(received.from(), lastIndex(response.request()), Math::max);
        }
      }
    }
  }

  private void checkVote(Turn turn, int candidate, RequestVote request, History history) {
    NodeState before = turn.before();
    int lastTerm = before.termAt(before.lastIndex());
    boolean isUpToDate =
        request.lastLogTerm() == lastTerm
            ? request.lastLogIndex() >= before.lastIndex()
            : request.lastLogTerm() > lastTerm;
    RequestVoteResponse response = firstSent(turn, candidate, RequestVoteResponse.class);
    if (response == null) {
      report(REQUEST_VOTE, turn, "did not reply to node %d's RequestVote", candidate);
    } else if (!response.voteGranted()) {
      // A vote is of no use in a term that already has a leader.
      boolean canVote = before.votedFor() == RaftServer.NONE && !history.knowsLeader;
      if (isUpToDate
          && (request.term() > before.term() || (request.term() == before.term() && canVote))) {
        report(
            REQUEST_VOTE,
            turn,
            "refused its vote to node %d, although it had not voted in term %d and the"
                + " candidate's log is at least as up-to-date (§5.4.1)",
            candidate,
            request.term());
      } else if (turn.hasResetTimer() && request.term() <= before.term()) {
        report(
            FOLLOWERS,
            turn,
            "reset its election timer, although it refused its vote to node %d",
            candidate);
      }
    } else if (request.term() < before.term()) {
      report(
          REQUEST_VOTE,
          turn,
          "is in term %d, but granted a request of term %d",
          before.term(),
          request.term());
    } else if (!isUpToDate && stage.includes(Stage.REPLICATION)) {
      report(
          REQUEST_VOTE,
          turn,
          "voted for node %d, whose log is less up-to-date (§5.4.1): it ends at index %d"
              + " with term %d, and the voter's at index %d with term %d",
          candidate,
          request.lastLogIndex(),
          request.lastLogTerm(),
          before.lastIndex(),
          lastTerm);
    } else if (!turn.hasResetTimer()
        && (request.term() > before.term() || before.votedFor() != candidate)) {
      report(FOLLOWERS, turn, "granted a vote, but did not reset its election timer");
    }
  }

  private void checkAppend(Turn turn, int leader, AppendEntries request) {
    NodeState before = turn.before();
    AppendEntriesResponse response = firstSent(turn, leader, AppendEntriesResponse.class);
    if (response == null) {
      report(APPEND_ENTRIES, turn, "did not reply to node %d's AppendEntries", leader);
    } else if (request.term() < before.term()) {
      String format = "%s, although the request's term %d is lower than its own";
      if (response.success()) {
        report(APPEND_ENTRIES, turn, format, "replied true", request.term());
      } else if (turn.hasResetTimer()) {
        report(APPEND_ENTRIES, turn, format, "reset its election timer", request.term());
      } else if (turn.after().role() != before.role()) {
        report(APPEND_ENTRIES, turn, format, "changed its role", request.term());
      } else if (!turn.after().log().equals(before.log())) {
        report(APPEND_ENTRIES, turn, format, "changed its log", request.term());
      }
    } else if (turn.after().role() != Role.FOLLOWER) {
      report(
          CANDIDATES,
          turn,
          "received AppendEntries from the leader of term %d, but did not become a follower",
          request.term());
    } else if (!turn.hasResetTimer()) {
      report(
          FOLLOWERS,
          turn,
          "%s AppendEntries from the current leader, and did not reset its election timer",
          response.success() ? "accepted" : "rejected");
    } else if (stage.includes(Stage.REPLICATION)) {
      if (!response.request().equals(request)) {
        report(
            APPEND_ENTRIES,
            turn,
            "did not reply with a response that carries node %d's request",
            leader);
      } else {
        checkLog(turn, request, response.success());
      }
    }
  }

  private void checkLog(Turn turn, AppendEntries request, boolean success) {
    NodeState before = turn.before();
    NodeState after = turn.after();
    int prev = request.prevLogIndex();
    boolean matches = before.termAt(prev) == request.prevLogTerm();
    int firstRemoved = turn.keptEntries() + 1;
    // A follower that rejects a request may already delete the entry that did not match.
    boolean isConflict =
        matches
            ? firstRemoved > prev
                && firstRemoved <= lastIndex(request)
                && before.termAt(firstRemoved)
                    != request.entries().get(firstRemoved - prev - 1).term()
            : firstRemoved == prev;
    int commitMax = matches ? Math.min(request.leaderCommit(), lastIndex(request)) : 0;
    if (success != matches) {
      report(
          APPEND_ENTRIES,
          turn,
          "replied %b to a request with prevLogIndex %d and prevLogTerm %d, although its log %s such an entry",
          success,
          prev,
          request.prevLogTerm(),
          matches ? "matches at" : "does not have");
    } else if (firstRemoved <= before.lastIndex() && !isConflict) {
      report(
          APPEND_ENTRIES,
          turn,
          "deleted entry %d, which does not conflict with any entry in the request",
          firstRemoved);
    } else if (success && !after.contains(request)) {
      report(
          APPEND_ENTRIES,
          turn,
          "replied true, but does not have the request's entries at the indexes %d to %d",
          prev + 1,
          lastIndex(request));
    } else if (after.lastIndex() > Math.max(turn.keptEntries(), success ? lastIndex(request) : 0)) {
      report(
          APPEND_ENTRIES,
          turn,
          "appended an entry at index %d, where the leader did not put one",
          after.lastIndex());
    } else if (after.commitIndex() > Math.max(before.commitIndex(), commitMax)) {
      report(
          APPEND_ENTRIES,
          turn,
          "raised its commitIndex to %d, but leaderCommit is %d, and the request confirms its log only up to index %d",
          after.commitIndex(),
          request.leaderCommit(),
          matches ? lastIndex(request) : 0);
    }
  }

  private void checkLeader(Turn turn, History history, RaftServer server) {
    NodeState after = turn.after();
    int[] matchIndex = server.matchIndex;
    int index = after.commitIndex();
    int copies = 1;
    for (int peer = 1; peer <= size; peer++) {
      int acknowledged = history.acknowledged.getOrDefault(peer, 0);
      if (peer != turn.node() && matchIndex[peer] > acknowledged) {
        report(
            LEADERS,
            turn,
            "has matchIndex[%d] = %d, but in term %d that node has confirmed entries only up to index %d",
            peer,
            matchIndex[peer],
            after.term(),
            acknowledged);
      }
      // The value 0 means that the solution does not use this array.
      int next = server.nextIndex[peer];
      if (peer != turn.node()
          && turn.isElection()
          && next != 0
          && (next <= turn.before().lastIndex() || next > after.lastIndex() + 1)) {
        report(
            STATE,
            turn,
            "was elected with a log that ends at index %d, but did not reinitialize"
                + " nextIndex[%d] to the index after that; it is %d",
            turn.before().lastIndex(),
            peer,
            next);
      }
      copies += acknowledged >= index ? 1 : 0;
    }
    if (index <= turn.before().commitIndex()) {
      return;
    }

    if (!isMajority(copies)) {
      report(
          LEADERS,
          turn,
          "committed entry %d, although it knows of only %d of %d nodes that store it",
          index,
          copies,
          size);
    } else if (after.termAt(index) != after.term() && copies < size) {
      report(
          FIGURE_8,
          turn,
          "leads term %d and committed entry %d of term %d. A majority of copies"
              + " is enough only for an entry of its own term",
          after.term(),
          index,
          after.termAt(index));
    } else if (stage.includes(Stage.RESTART)
        && turn.durableEntries() < index
        && !isMajority(copies - 1)) {
      report(STATE, turn, "committed entry %d, but has not persisted its own copy", index);
    }
  }

  private void checkSent(Turn turn, Envelope envelope) {
    NodeState after = turn.after();
    Message message = envelope.message();
    boolean hasLog = stage.includes(Stage.REPLICATION);
    if (message.term() != after.term()) {
      report(
          ALL_SERVERS,
          turn,
          "sent %s with term %d, but its currentTerm is %d",
          name(message),
          message.term(),
          after.term());
    }
    switch (message) {
      case RequestVote request -> {
        RequestVote expected =
            new RequestVote(
                after.term(), turn.node(), after.lastIndex(), after.termAt(after.lastIndex()));
        if (request.candidateId() != turn.node() || (hasLog && !request.equals(expected))) {
          report(REQUEST_VOTE, turn, "sent %s, but its state is that of %s", request, expected);
        }
      }
      case AppendEntries request -> {
        if (!after.isLeader()) {
          report(LEADERS, turn, "sent AppendEntries, but is not a leader");
        } else if (request.leaderId() != turn.node()) {
          report(LEADERS, turn, "sent AppendEntries with leaderId %d", request.leaderId());
        } else if (hasLog && !after.contains(request)) {
          report(APPEND_ENTRIES, turn, "sent %s, which does not match its log", request);
        } else if (hasLog && request.leaderCommit() > after.commitIndex()) {
          report(APPEND_ENTRIES, turn, "sent a leaderCommit that is above its commitIndex");
        }
      }
      case RequestVoteResponse response -> {
        if (response.voteGranted() && after.votedFor() != envelope.to()) {
          report(
              REQUEST_VOTE,
              turn,
              "voted for node %d, but did not set votedFor to it",
              envelope.to());
        }
      }
      case AppendEntriesResponse response -> {
        if (hasLog && response.success() && !after.contains(response.request())) {
          report(APPEND_ENTRIES, turn, "replied true to a request that its log does not match");
        }
      }
    }
  }

  private static <M extends Message> @Nullable M firstSent(Turn turn, int to, Class<M> type) {
    for (Envelope envelope : turn.sent()) {
      if (envelope.to() == to && type.isInstance(envelope.message())) {
        return type.cast(envelope.message());
      }
    }
    return null;
  }

  private boolean isMajority(int count) {
    return 2 * count > size;
  }

  private static int lastIndex(AppendEntries request) {
    return request.prevLogIndex() + request.entries().size();
  }

  private static String name(Message message) {
    return message.getClass().getSimpleName();
  }

  private void report(String rule, Turn turn, String format, Object... arguments) {
    listener.accept(Finding.of(rule, "node " + turn.node() + " " + format, arguments));
  }
}
