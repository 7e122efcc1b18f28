package dev.balsa.lab.evidence;

import static dev.balsa.lab.evidence.Markup.length;
import static dev.balsa.lab.evidence.Markup.text;

import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.transcript.Moment;
import dev.balsa.lab.transcript.Moment.Committed;
import dev.balsa.lab.transcript.Moment.Elected;
import dev.balsa.lab.transcript.Moment.Exited;
import dev.balsa.lab.transcript.Moment.LeaderChanged;
import dev.balsa.lab.transcript.Moment.Started;
import java.util.ArrayList;
import java.util.List;

/**
 * An SVG timeline with one lane per node. It shows when the node was running, when and in which
 * term it was the leader, and when it learned that a command was committed. Not thread-safe.
 */
final class Lanes {
  private static final double WIDTH = 960;
  private static final double LEFT = 130;
  private static final double RIGHT = 24;
  private static final double TOP = 44;
  private static final double LANE = 76;
  private static final double BAR = 22;
  private static final double CHAR_WIDTH = 6.7;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double[] STEPS = {0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 60, 120, 300, 600, 3_600};
  private static final int TICKS_MAX = 12;
  private static final int COLORS = 5;

  private record Label(double y, double left, double right) {}

  private final List<Label> labels = new ArrayList<>();
  private final Layout layout;
  private final List<Moment> moments;
  private final long from;
  private final long to;
  private final StringBuilder out = new StringBuilder();

  /**
   * Creates a timeline of the given interval.
   *
   * @param moments the events of the whole run, in chronological order
   */
  Lanes(Layout layout, List<Moment> moments, long from, long to) {
    this.layout = layout;
    this.moments = moments;
    this.from = from;
    this.to = to;
  }

  /** Returns the timeline as SVG, with the given title. */
  String svg(String title) {
    double height = TOP + LANE * layout.size() + 30;
    out.append("<svg viewBox=\"0 0 ")
        .append(length(WIDTH))
        .append(' ')
        .append(length(height))
        .append("\" role=\"img\"><title>")
        .append(text(title))
        .append("</title>\n");
    drawText(0, 16, "title", title);
    ticks(height);
    for (long node : layout.nodes()) {
      double y = TOP + LANE * (node - 1);
      drawText(0, y + 16, "node", "node " + node);
      drawText(0, y + 31, "value", layout.address(node));
      lane(moments.stream().filter(each -> each.node() == node).toList(), y);
    }
    return out.append("</svg>\n").toString();
  }

  private double x(long nanos) {
    double share = (double) (Math.clamp(nanos, from, to) - from) / Math.max(1, to - from);
    return LEFT + share * (WIDTH - LEFT - RIGHT);
  }

  private boolean isInside(Moment moment) {
    return moment.nanos() >= from && moment.nanos() <= to;
  }

  private void ticks(double height) {
    long begin = moments.isEmpty() ? from : moments.getFirst().nanos();
    double seconds = (to - from) / NANOS_PER_SECOND;
    // A step of the exercise that was finished on another day is too long for all of the STEPS.
    double step = Math.ceil(seconds / TICKS_MAX);
    for (int i = STEPS.length - 1; i >= 0; i--) {
      step = seconds / STEPS[i] <= TICKS_MAX ? STEPS[i] : step;
    }
    long first = (long) Math.ceil(Math.max(0, from - begin) / NANOS_PER_SECOND / step);
    for (long i = first; begin + i * step * NANOS_PER_SECOND <= to; i++) {
      double x = x(begin + (long) (i * step * NANOS_PER_SECOND));
      line(x, TOP - 10, x, height - 24, "tick");
      String label = step < 1 ? length(i * step) : Long.toString(Math.round(i * step));
      drawText(x, height - 8, "time", label + " s");
    }
  }

  private void lane(List<Moment> own, double y) {
    long started = -1;
    for (Moment each : own) {
      if (each instanceof Started) {
        started = each.nanos();
      } else if (each instanceof Exited) {
        runs(started, each.nanos(), y);
        started = -1;
      }
    }
    if (started >= 0) {
      runs(started, to, y);
    }
    for (int i = 0; i < own.size(); i++) {
      if (own.get(i) instanceof Elected leads) {
        leads(leads, end(own, i), y);
      }
    }
    for (Moment each : own) {
      if (isInside(each)) {
        mark(each, y);
      }
    }
  }

  /** Returns the time at which the leadership that starts at the given position ends. */
  private long end(List<Moment> own, int leads) {
    for (Moment each : own.subList(leads + 1, own.size())) {
      boolean another = each instanceof LeaderChanged names && names.leader() != each.node();
      if (another || each instanceof Elected || each instanceof Exited) {
        return each.nanos();
      }
    }
    return to;
  }

  private void runs(long start, long end, double y) {
    if (end > from && start < to) {
      line(x(start), y + BAR / 2, x(end), y + BAR / 2, "runs");
    }
  }

  private void leads(Elected leads, long end, double y) {
    if (end <= from || leads.nanos() >= to) {
      return;
    }
    double left = x(leads.nanos());
    double width = Math.max(x(end) - left, 3);
    out.append("<rect class=\"").append(color(leads.term())).append("\" x=\"");
    out.append(length(left)).append("\" y=\"").append(length(y));
    out.append("\" width=\"").append(length(width)).append("\" height=\"").append(length(BAR));
    out.append("\" rx=\"3\"/>\n");
    String label = "leader, term " + leads.term();
    if (width > label.length() * CHAR_WIDTH + 12) {
      label(label, "on " + color(leads.term()), left + 8, y + 15);
    }
  }

  private static String color(long term) {
    return "term-" + (term < 1 ? 0 : 1 + (term - 1) % COLORS);
  }

  private void mark(Moment moment, double y) {
    double x = x(moment.nanos());
    switch (moment) {
      case Started started ->
          out.append("<circle class=\"start\" r=\"4.5\" cx=\"")
              .append(length(x))
              .append("\" cy=\"")
              .append(length(y + BAR / 2))
              .append("\"/>\n");
      case Exited exited -> {
        line(x - 5, y + BAR / 2 - 5, x + 5, y + BAR / 2 + 5, "end");
        line(x - 5, y + BAR / 2 + 5, x + 5, y + BAR / 2 - 5, "end");
        label(exited.killed() ? "killed" : "stopped", "ended", x - 5, y - 2);
      }
      case Committed committed -> {
        String command = committed.command();
        out.append("<rect class=\"").append(color(committed.term())).append("\" x=\"");
        out.append(length(x - 4)).append("\" y=\"").append(length(y + BAR + 4));
        out.append("\" width=\"8\" height=\"8\"><title>")
            .append(text(command))
            .append("</title></rect>\n");
        String shown = command.length() > 60 ? command.substring(0, 59) + "…" : command;
        label(shown, "value", x - 4, y + BAR + 24, y + BAR + 38);
      }
      default -> {}
    }
  }

  /** Draws a label on the first of the baselines where it covers no other one, if there is one. */
  private void label(String words, String kind, double x, double... baselines) {
    double width = words.length() * CHAR_WIDTH;
    double left = Math.min(x, WIDTH - width);
    for (double y : baselines) {
      if (labels.stream()
          .noneMatch(other ->
              other.y == y
                  && other.left < left + width + CHAR_WIDTH
                  && left < other.right + CHAR_WIDTH)) {
        labels.add(new Label(y, left, left + width));
        drawText(left, y, kind, words);
        return;
      }
    }
  }

  private void drawText(double x, double y, String kind, String words) {
    out.append("<text class=\"").append(kind).append("\" x=\"").append(length(x));
    out.append("\" y=\"").append(length(y)).append("\">").append(text(words)).append("</text>\n");
  }

  private void line(double x1, double y1, double x2, double y2, String kind) {
    out.append("<line class=\"").append(kind).append("\" x1=\"").append(length(x1));
    out.append("\" y1=\"").append(length(y1)).append("\" x2=\"").append(length(x2));
    out.append("\" y2=\"").append(length(y2)).append("\"/>\n");
  }
}
