package dev.balsa.bench.etcd;

import dev.balsa.bench.PeersTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The figures of all rounds, as medians and as ratios within a round. */
final class AimTable {
  enum Server {
    ETCD,
    BALSA
  }

  private record Figure(Server server, Aim aim, double value) {}

  private final List<Figure> figures = new ArrayList<>();

  /** Adds the figure of the next round. */
  void add(Server server, Aim aim, double value) {
    figures.add(new Figure(server, aim, value));
  }

  /** A table in Markdown, or one JSON object for each row. */
  List<String> lines(boolean json) {
    Stream<String> head =
        json
            ? Stream.of()
            : Stream.of(
                "| | | etcd | Balsa | ratio (least to most) | aim | |",
                "|---|---|---|---|---|---|---|");
    return Stream.concat(
            head, figures.stream().map(Figure::aim).distinct().sorted().map(aim -> row(aim, json)))
        .toList();
  }

  private String row(Aim aim, boolean json) {
    double[] etcd = values(Server.ETCD, aim);
    double[] balsa = values(Server.BALSA, aim);
    double[] ratios =
        IntStream.range(0, etcd.length).mapToDouble(i -> balsa[i] / etcd[i]).sorted().toArray();
    double ratio = PeersTable.median(Arrays.stream(ratios));
    return String.format(
        Locale.ROOT,
        json
            ? "{\"name\": \"%s\", \"title\": \"%s\", \"etcd\": %.0f, \"balsa\": %.0f, \"ratio\": %.2f,"
                + " \"least\": %.2f, \"most\": %.2f, \"aim\": %s, \"verdict\": \"%s\"}"
            : "| %s | %s | %,.0f | %,.0f | %.2f (%.2f to %.2f) | %s | %s |",
        aim,
        aim.title,
        PeersTable.median(Arrays.stream(etcd)),
        PeersTable.median(Arrays.stream(balsa)),
        ratio,
        ratios[0],
        ratios[ratios.length - 1],
        aim.ratio,
        aim.isReachedBy(ratio) ? "reached" : "missed");
  }

  private double[] values(Server server, Aim aim) {
    return figures.stream()
        .filter(each -> each.server == server && each.aim == aim)
        .mapToDouble(Figure::value)
        .toArray();
  }
}
