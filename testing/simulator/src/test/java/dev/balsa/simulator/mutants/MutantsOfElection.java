package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.hard;
import static dev.balsa.simulator.mutants.Mutant.usual;

import java.util.List;

/** Bugs in elections: voting rules, quorum sizes and vote counting. */
final class MutantsOfElection {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";

  private MutantsOfElection() {}

  static final List<Mutant> ALL =
      List.of(
          usual(
              "M01",
              "vote not persisted",
              CORE + "State.java",
              """
              votedFor = candidate;
                  hardStateChanged = true;\
              """,
              "votedFor = candidate;"),
          usual(
              "M02",
              "vote sent before it is synced",
              CORE + "Voting.java",
              "state.effects().sendWhenDurable(response);",
              "state.effects().send(response);"),
          usual(
              "M03",
              "votes requested before the candidate's term and vote are persisted",
              CORE + "Candidate.java",
              """
              .sendWhenDurable(
                              new Message.RequestVote(\
              """,
              """
              .send(
                              new Message.RequestVote(\
              """),
          usual(
              "M04",
              "candidate that steps down within a term clears its vote",
              CORE + "State.java",
              "leader = newLeader;",
              """
              leader = newLeader;
                  if (votedFor == id && newLeader != id) {
                    votedFor = HardState.NONE;
                    hardStateChanged = true;
                  }\
              """),
          usual(
              "M05",
              "logs compared by index only",
              CORE + "State.java",
              "return lastLogTerm > ownTerm"
                  + " || (lastLogTerm == ownTerm && lastLogIndex >= log.lastIndex());",
              "return lastLogIndex >= log.lastIndex();"),
          usual(
              "M06",
              "logs compared by term only",
              CORE + "State.java",
              "(lastLogTerm == ownTerm && lastLogIndex >= log.lastIndex());",
              "lastLogTerm == ownTerm;"),
          usual(
              "M07",
              "vote denied to a candidate with an equal log",
              CORE + "State.java",
              "lastLogIndex >= log.lastIndex());",
              "lastLogIndex > log.lastIndex());"),
          usual(
              "M08",
              "half of the voters counted as a majority",
              CORE + "Configuration.java",
              "voters / 2 + 1;",
              "Math.max(1, voters / 2);"),
          usual(
              "M09",
              "votes from an older term counted",
              CORE + "Raft.java",
              "!(message instanceof Message.PreVoteResponse)) {",
              "!(message instanceof Message.PreVoteResponse)"
                  + " && !(message instanceof Message.RequestVoteResponse)) {"),
          usual(
              "M10",
              "one voter counted twice",
              CORE + "Candidate.java",
              "granted.add(voter);",
              """
              if (!granted.add(voter)) {
                        for (long other : state.configuration().voters()) {
                          if (granted.add(other)) {
                            break;
                          }
                        }
                      }\
              """),
          usual(
              "M11",
              "higher term in a response ignored",
              CORE + "Raft.java",
              "if (message.term() > state.term()) {",
              """
              if (message.term() > state.term()
                      && !(message instanceof Message.AppendEntriesResponse)
                      && !(message instanceof Message.PreVoteResponse)
                      && !(message instanceof Message.RequestVoteResponse)) {\
              """),
          usual(
              "M12",
              "pre-vote raises the term",
              CORE + "Candidate.java",
              "Candidate candidate = new Candidate(state, true, false, 0);",
              """
              state.enterTerm(state.term() + 1);
                  Candidate candidate = new Candidate(state, true, false, 0);\
              """),
          usual(
              "M13",
              "election timeout not random",
              CORE + "Timeouts.java",
              "return electionNanos + priorityDelayNanos + (random() >>> 1) % electionNanos;",
              "return electionNanos + priorityDelayNanos + ((random() >>> 1) & 1);"),
          usual(
              "R1",
              "higher term does not clear the vote",
              CORE + "State.java",
              """
              term = higherTerm;
                  votedFor = HardState.NONE;\
              """,
              "term = higherTerm;"),
          usual(
              "R2a",
              "following a leader clears the vote",
              CORE + "State.java",
              "leader = newLeader;",
              """
              leader = newLeader;
                  votedFor = HardState.NONE;\
              """),
          hard(
              "R2b",
              "vote lost on restart",
              CORE + "State.java",
              "this.votedFor = recovered.hardState().votedFor();",
              "this.votedFor = HardState.NONE;"),
          usual(
              "R3",
              "deposed leader remains leader in the new term",
              CORE + "Raft.java",
              "become(new Follower(state, role.electionDeadlineNanos()));",
              """
              if (role.name() != RoleName.LEADER) {
                    become(new Follower(state, role.electionDeadlineNanos()));
                  }\
              """),
          usual(
              "R4",
              "request that makes a candidate or leader step down is dropped",
              CORE + "Raft.java",
              """
              enterTermOf(message);
                  } else\
              """,
              """
              boolean stepsDown = role.name() != RoleName.FOLLOWER;
                    enterTermOf(message);
                    if (stepsDown && message instanceof Message.RequestVote) {
                      return;
                    }
                  } else\
              """),
          usual(
              "R9",
              "majority computed from the peers only",
              CORE + "Configuration.java",
              "return voters / 2 + 1;",
              "return (voters - 1) / 2 + 1;"),
          usual(
              "R10a",
              "granting a vote does not reset the election timer",
              CORE + "Follower.java",
              """
              if (Voting.respond(state, request)) {
                        resetElectionTimer();
                      }\
              """,
              "Voting.respond(state, request);"),
          usual(
              "R10b",
              "mismatched AppendEntries does not reset the election timer",
              CORE + "Follower.java",
              """
                  resetElectionTimer();
                  RaftLog log = state.log();
                  if (!log.holds(request.prevLogIndex(), request.prevLogTerm())) {
                    reject(request);
                    return;
                  }
              """,
              """
                  RaftLog log = state.log();
                  if (!log.holds(request.prevLogIndex(), request.prevLogTerm())) {
                    reject(request);
                    return;
                  }
                  resetElectionTimer();
              """),
          usual(
              "R11",
              "candidate becomes a follower on timeout",
              CORE + "Candidate.java",
              "return campaign(state);",
              "return new Follower(state, freshDeadlineNanos());"));
}
