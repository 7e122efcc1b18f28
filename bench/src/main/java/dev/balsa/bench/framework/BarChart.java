package dev.balsa.bench.framework;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Grouped horizontal bars as SVG. Each panel has its own scale, which starts at zero. Panels,
 * groups and series appear in the order in which they were added. Not thread-safe.
 */
public final class BarChart {
  private static final int WIDTH = 720;
  private static final int MARGIN = 16;
  private static final int LINE_HEIGHT = 18;
  private static final int BAR_HEIGHT = 14;
  private static final int VALUE_WIDTH = 90;

  /** An upper estimate of the average, because the reader's system chooses the font. */
  private static final int CHARACTER_WIDTH = 7;

  private static final int CHARACTERS_PER_LINE = (WIDTH - 2 * MARGIN) / CHARACTER_WIDTH;

  /** Distinguishable with color blindness, on both backgrounds. */
  private static final List<String> COLORS =
      List.of("#1f7fd1", "#e69f00", "#009e73", "#cc79a7", "#8c959f", "#d55e00");

  /** The background is opaque, because a page's theme can differ from the browser's. */
  private static final String STYLE =
      """
      <style>
      svg{--back:#fff;--text:#1f2328;--muted:#59636e;font:13px system-ui,sans-serif}
      @media(prefers-color-scheme:dark){svg{--back:#0d1117;--text:#f0f6fc;--muted:#9198a1}}
      text{fill:var(--text)}line{stroke:var(--muted)}.back{fill:var(--back)}
      .title{font-size:17px;font-weight:600}.panel{font-weight:600}
      .note{fill:var(--muted);font-weight:400}.group{text-anchor:end}
      .value{stroke:var(--back);stroke-width:5px;stroke-linejoin:round;paint-order:stroke}
      </style>
      """;

  private record Bar(String series, double value) {}

  private record Reference(String label, double value) {}

  private final String title;
  private final String subtitle;
  private final List<String> series = new ArrayList<>();
  private final List<Panel> panels = new ArrayList<>();

  /**
   * Creates a chart without panels.
   *
   * @param title at most about 70 characters
   * @param subtitle the conditions, including whether the JVMs were warm; long text is wrapped
   */
  public BarChart(String title, String subtitle) {
    this.title = title;
    this.subtitle = subtitle;
  }

  /**
   * Adds a panel below the others.
   *
   * @param unit shown after the heading, for example {@code "ms, lower is better"}
   */
  public Panel panel(String heading, String unit) {
    panels.add(new Panel(heading, unit));
    return panels.getLast();
  }

  /** Bars that share a unit and a scale. */
  public final class Panel {
    private final String heading;
    private final String unit;
    private final Map<String, List<Bar>> groups = new LinkedHashMap<>();
    private @Nullable Reference reference;

    private Panel(String heading, String unit) {
      this.heading = heading;
      this.unit = unit;
    }

    /**
     * Adds a bar.
     *
     * @param group the label to the left of adjacent bars, at most about 45 characters
     * @param seriesName the entry in the legend, which determines the color in all panels
     * @param value shown with three significant digits, or as "no result" if it is not finite
     * @throws IllegalArgumentException if the value is negative, or this is the seventh series
     */
    public Panel bar(String group, String seriesName, double value) {
      if (value < 0) {
        throw new IllegalArgumentException("the bar of " + group + " is negative: " + value);
      }
      if (!series.contains(seriesName)) {
        if (series.size() == COLORS.size()) {
          throw new IllegalArgumentException("a chart has at most " + COLORS.size() + " series");
        }
        series.add(seriesName);
      }
      groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(new Bar(seriesName, value));
      return this;
    }

    /** Sets a labeled vertical line, such as a physical limit, unless the value is not finite. */
    public Panel reference(String label, double value) {
      reference = Double.isFinite(value) ? new Reference(label, value) : null;
      return this;
    }

    private double largest() {
      return groups.values().stream()
          .flatMap(List::stream)
          .mapToDouble(Bar::value)
          .filter(Double::isFinite)
          .reduce(reference == null ? 0 : reference.value(), Math::max);
    }

    /** Returns the content as text, for screen readers. */
    private String describe() {
      StringBuilder text = new StringBuilder(heading + " (" + unit + ").");
      groups.forEach((group, bars) ->
          text.append(
              bars.stream()
                  .map(bar -> bar.series() + " " + format(bar.value()))
                  .collect(Collectors.joining("; ", " " + group + ": ", "."))));
      if (reference != null) {
        text.append(" Line at %s: %s.".formatted(format(reference.value()), reference.label()));
      }
      return text.toString();
    }
  }

  /** Returns the SVG document, which depends only on what was added. */
  public String svg() {
    Drawing drawing = new Drawing();
    drawing.header();
    int longestGroup =
        panels.stream()
            .flatMap(panel -> panel.groups.keySet().stream())
            .mapToInt(String::length)
            .reduce(0, Math::max);
    panels.forEach(panel -> drawing.panel(panel, MARGIN + longestGroup * CHARACTER_WIDTH + 8));
    int height = drawing.y + MARGIN;
    String description = panels.stream().map(Panel::describe).collect(Collectors.joining("\n"));
    return element(
            "<svg xmlns='http://www.w3.org/2000/svg' width='%s' height='%s' viewBox='0 0 %1$s %2$s'"
                + " role='img' aria-labelledby='title' aria-describedby='description'>",
            WIDTH, height)
        + element("<title id='title'>%s</title>", title)
        + element("<desc id='description'>%s</desc>", subtitle + "\n" + description)
        + STYLE
        + element("<rect class='back' width='100%%' height='100%%' rx='6' fill='#fff'/>")
        + drawing.elements
        + "</svg>\n";
  }

  /** Draws from top to bottom. */
  private final class Drawing {
    private final StringBuilder elements = new StringBuilder();
    private int y = MARGIN;

    void header() {
      y += LINE_HEIGHT;
      text("title", MARGIN, y - 4, title);
      for (String line : wrap(subtitle)) {
        y += LINE_HEIGHT;
        text("note", MARGIN, y, line);
      }
      int x = WIDTH;
      for (String name : series) {
        int width = BAR_HEIGHT + 22 + name.length() * CHARACTER_WIDTH;
        if (x + width > WIDTH) {
          x = MARGIN;
          y += LINE_HEIGHT + 6;
        }
        rectangle(name, x, y - 12, BAR_HEIGHT);
        text("legend", x + BAR_HEIGHT + 6, y, name);
        x += width;
      }
    }

    void panel(Panel panel, int left) {
      y += 2 * LINE_HEIGHT;
      elements.append(
          element(
              "<text class='panel' x='%s' y='%s'>%s <tspan class='note'>(%s)</tspan></text>",
              MARGIN, y, panel.heading, panel.unit));
      double largest = panel.largest();
      double scale = largest == 0 ? 0 : (WIDTH - VALUE_WIDTH - left) / largest;
      int top = y + 6;
      // The labels come last, so that the reference line does not cross them out.
      List<Runnable> labels = new ArrayList<>();
      panel.groups.forEach((group, bars) -> {
        y += 10;
        text("group", left - 8, y + bars.size() * (BAR_HEIGHT + 2) / 2 + 4, group);
        for (Bar bar : bars) {
          int length = Double.isFinite(bar.value()) ? (int) Math.round(bar.value() * scale) : 0;
          int baseline = y + 12;
          rectangle(bar.series(), left, y, length);
          labels.add(() -> text("value", left + length + 6, baseline, format(bar.value())));
          y += BAR_HEIGHT + 2;
        }
      });
      String line = "<line x1='%1$s' x2='%1$s' y1='%2$s' y2='%3$s' stroke-dasharray='%4$s'/>";
      elements.append(element(line, left, top, y + 2, "none"));
      Reference reference = panel.reference;
      if (reference != null) {
        int x = left + (int) Math.round(reference.value() * scale);
        int half = reference.label().length() * CHARACTER_WIDTH / 2;
        elements.append(element(line, x, top, y + 4, "4 3"));
        y += LINE_HEIGHT;
        elements.append(
            element(
                "<text class='note' x='%s' y='%s' text-anchor='middle'>%s</text>",
                Math.max(half, Math.min(x, WIDTH - half)), y, reference.label()));
      }
      labels.forEach(Runnable::run);
    }

    private void text(String style, int x, int baseline, String text) {
      elements.append(
          element("<text class='%s' x='%s' y='%s'>%s</text>", style, x, baseline, text));
    }

    private void rectangle(String seriesName, int x, int top, int width) {
      elements.append(
          element(
              "<rect x='%s' y='%s' width='%s' height='%s' fill='%s'/>",
              x, top, width, BAR_HEIGHT, COLORS.get(series.indexOf(seriesName))));
    }
  }

  /** Returns a line of XML in which the arguments are escaped. */
  @SuppressWarnings("AnnotateFormatMethod") // Every argument becomes a string first.
  private static String element(String template, Object... arguments) {
    Object[] escaped = new Object[arguments.length];
    for (int i = 0; i < arguments.length; i++) {
      escaped[i] = arguments[i].toString().replace("&", "&amp;").replace("<", "&lt;");
    }
    return template.formatted(escaped) + "\n";
  }

  private static List<String> wrap(String text) {
    List<String> lines = new ArrayList<>();
    String rest = text;
    while (rest.length() > CHARACTERS_PER_LINE) {
      int space = rest.lastIndexOf(' ', CHARACTERS_PER_LINE);
      if (space < 0) {
        break;
      }
      lines.add(rest.substring(0, space));
      rest = rest.substring(space + 1);
    }
    lines.add(rest);
    return lines;
  }

  private static String format(double value) {
    if (!Double.isFinite(value)) {
      return "no result";
    }
    BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(3)).stripTrailingZeros();
    return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
  }
}
