package dev.balsa.page.challenge;

import java.util.ArrayList;
import java.util.List;

/**
 * A student's starting state for a challenge. The student number, ignoring case, determines which
 * node plays which part and how many elections have taken place.
 */
final class Start {
  private static final int MODULUS = 1_000_003;
  private static final int EARLIER_ELECTIONS_MAX = 3;

  private final Challenge challenge;
  private final List<Integer> nodes = new ArrayList<>();
  private final int earlierElections;
  private final int id;

  Start(Challenge challenge, String student) {
    this.challenge = challenge;
    String text = student + "/" + challenge.id();
    int hash = 0;
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      int upperCase = i < student.length() && letter >= 'a' ? letter - 'a' + 'A' : letter;
      hash = (hash * 1009 + upperCase) % MODULUS;
    }
    id = hash;
    for (int node = 1; node <= challenge.nodes(); node++) {
      nodes.add(hash % node, node);
      hash /= node;
    }
    earlierElections = hash % (EARLIER_ELECTIONS_MAX + 1);
  }

  int id() {
    return id;
  }

  /** Returns the moves that lead to this state. */
  List<Move> moves() {
    // An election that is abandoned before it is won raises the term without adding an entry.
    String abandoned = "timeout-B,step,step,step,crash-B,run,restart-B,";
    String script = abandoned.repeat(earlierElections) + challenge.setup();
    return Move.parse(assignNodes(script), challenge.nodes());
  }

  /** Replaces the letters of a script with node numbers. */
  String assignNodes(String script) {
    String assigned = script;
    for (int i = 0; i < nodes.size(); i++) {
      assigned = assigned.replace((char) ('A' + i), (char) ('0' + nodes.get(i)));
    }
    return assigned;
  }
}
