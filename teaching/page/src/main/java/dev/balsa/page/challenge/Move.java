package dev.balsa.page.challenge;

import java.util.ArrayList;
import java.util.List;

/**
 * One move of a student. As text it is the kind and its arguments, joined by hyphens: {@code step},
 * {@code crash-2}, {@code drop-1-3-1}. Unused arguments are 0.
 *
 * @param node the node that the move acts on, or the sender of a message
 * @param other the other end of a link
 * @param position the position of a message among those in flight on its link, from 1 to 9
 */
public record Move(Kind kind, int node, int other, int position) {
  /** The maximum number of moves in an attempt. */
  public static final int MOVES_MAX = 200;

  /** The type of a move. */
  public enum Kind {
    /** Delivers the messages in flight. */
    STEP("step", 0),
    /** Repeats {@link #STEP} until no message is in flight. */
    RUN("run", 0),
    /** Expires an election timer, or a leader's heartbeat timer. */
    TIMEOUT("timeout", 1),
    CRASH("crash", 1),
    RESTART("restart", 1),
    WRITE("write", 1),
    READ("read", 1),
    /** Cuts all links of a node. */
    ISOLATE("isolate", 1),
    /** Restores all links of a node. */
    RECONNECT("reconnect", 1),
    CUT("cut", 2),
    RESTORE("restore", 2),
    /** Restores all links. */
    HEAL("heal", 0),
    DROP("drop", 3),
    /** Keeps a message in flight for one more step. */
    DELAY("delay", 3);

    private final String word;
    private final int arguments;

    Kind(String word, int arguments) {
      this.word = word;
      this.arguments = arguments;
    }
  }

  /**
   * Parses moves that are separated by commas. The input is untrusted.
   *
   * @param nodes the highest valid node number
   * @throws IllegalArgumentException if a move is malformed or there are over {@value #MOVES_MAX}
   */
  public static List<Move> parse(String text, int nodes) {
    // String.split would add the regular expression engine to the page.
    List<Move> moves = new ArrayList<>();
    int start = 0;
    while (start < text.length()) {
      if (moves.size() == MOVES_MAX) {
        throw new IllegalArgumentException("there are more than " + MOVES_MAX + " moves");
      }
      int comma = text.indexOf(',', start);
      int end = comma < 0 ? text.length() : comma;
      moves.add(parseOne(text.substring(start, end), nodes, moves.size() + 1));
      start = end + 1;
    }
    return moves;
  }

  private static Move parseOne(String text, int nodes, int number) {
    for (Kind kind : Kind.values()) {
      if (text.startsWith(kind.word) && text.length() == kind.word.length() + 2 * kind.arguments) {
        int[] arguments = new int[3];
        boolean valid = true;
        for (int i = 0; i < kind.arguments; i++) {
          int at = kind.word.length() + 2 * i;
          arguments[i] = text.charAt(at + 1) - '0';
          valid &=
              text.charAt(at) == '-' && arguments[i] >= 1 && arguments[i] <= (i < 2 ? nodes : 9);
        }
        if (valid && (kind.arguments < 2 || arguments[0] != arguments[1])) {
          return new Move(kind, arguments[0], arguments[1], arguments[2]);
        }
      }
    }
    throw new IllegalArgumentException("move " + number + " is malformed");
  }
}
