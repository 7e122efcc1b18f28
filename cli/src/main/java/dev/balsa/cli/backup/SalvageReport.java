package dev.balsa.cli.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.internal.backup.Salvage;
import dev.balsa.kv.ReadableCopy;
import dev.balsa.kv.requests.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes what {@code balsa restore --salvage} could not restore. */
final class SalvageReport {
  private static final String FILE_NAME = "salvage-report.txt";

  /** The number of keys and ranges that are printed, so that the counts stay on the screen. */
  private static final int PRINTED_MAX = 10;

  private final Salvage salvage;
  private final List<String> counts = new ArrayList<>();
  private final List<String> details = new ArrayList<>();
  private @Nullable Path file;

  /** Creates the report and, after a loss, saves it in the new data directory. */
  SalvageReport(Salvage salvage, Path directory) {
    this.salvage = salvage;
    ReadableCopy.Losses losses = salvage.losses();
    Map<Boolean, List<KeyRange>> stale =
        salvage.staleRanges().stream()
            .filter(range -> !range.equals(KeyRange.ALL))
            .collect(Collectors.partitioningBy(KeyRange::isSingleKey));
    add("key", "lost", losses.keys(), SalvageReport::quoted);
    add("range", "with unknown losses", losses.ranges(), SalvageReport::text);
    add("key", "restored but possibly deleted", losses.possiblyDeleted(), SalvageReport::quoted);
    add(
        "key",
        "possibly stale or missing",
        stale.getOrDefault(true, List.of()),
        range -> quoted(range.from()));
    add(
        "range",
        "possibly stale or missing",
        stale.getOrDefault(false, List.of()),
        SalvageReport::text);
    if (salvage.staleRanges().contains(KeyRange.ALL)) {
      counts.add("Any key may be stale, even if it is not listed, because entries cannot be read.");
    }
    if (salvage.logProblem() != null) {
      counts.add(
          ("No entry after %s was applied, because %s. Later changes of keys, leases, users,"
                  + " roles and state machines are lost.")
              .formatted(salvage.appliedIndex(), salvage.logProblem()));
    }
    salvage.lostParts().forEach(part -> counts.add(text(part)));
    if (!salvage.isComplete()) {
      save(directory.resolve(FILE_NAME));
    }
  }

  private <T> void add(String noun, String state, List<T> items, Function<T, String> text) {
    if (!items.isEmpty()) {
      counts.add(RestoreCommand.count(items.size(), noun) + " " + state + ".");
      items.forEach(item -> details.add(noun + " " + state + ": " + text.apply(item)));
    }
  }

  private void save(Path path) {
    try {
      file = Files.write(path, Stream.concat(counts.stream(), details.stream()).toList());
    } catch (IOException e) {
      counts.add(
          "Cannot write " + path + " (" + e.getMessage() + "), so everything is listed here.");
    }
  }

  /** Returns the counts, followed by the first few keys. */
  String text() {
    String damage = salvage.corruption() == null ? "" : salvage.corruption() + "\n";
    if (salvage.isComplete()) {
      return damage
          + "No loss was found. Writes that never reached this disk leave no trace, so check the"
          + " latest one that you know of.\n";
    }
    StringBuilder text = new StringBuilder("The salvage is INCOMPLETE:\n");
    counts.forEach(line -> text.append("  ").append(line).append('\n'));
    text.append(damage);
    int printed = file == null ? details.size() : Math.min(PRINTED_MAX, details.size());
    details.subList(0, printed).forEach(line -> text.append(line).append('\n'));
    if (printed < details.size()) {
      text.append("... and ").append(details.size() - printed).append(" more.\n");
    }
    return file == null ? text.toString() : text + "The full report is in " + file + ".\n";
  }

  private static String text(Salvage.Part part) {
    return switch (part) {
      case LEASES -> "The leases are lost. Their keys will expire one second after the start.";
      case AUTHENTICATION ->
          "The users and roles are lost, and AUTHENTICATION IS DISABLED. If you use it, set it up"
              + " again before clients can connect.";
      case STATE_MACHINES -> "If the application has state machines, their state is lost.";
    };
  }

  private static String text(KeyRange range) {
    Bytes to = range.to();
    return "from %s up to %s"
        .formatted(
            range.from().isEmpty() ? "the start" : quoted(range.from()),
            to == null ? "the end" : quoted(to));
  }

  private static String quoted(Bytes key) {
    return JsonWriter.quoted(key.utf8());
  }

  /** Adds the losses. Keys and ranges are encoded as in etcd's JSON. */
  void addTo(JsonWriter json) {
    ReadableCopy.Losses losses = salvage.losses();
    json.bool("complete", salvage.isComplete())
        .number("keys", salvage.store().view().keyCount())
        .number("lastIndex", salvage.appliedIndex())
        .bool("logComplete", salvage.logProblem() == null)
        .array(
            "lostParts",
            salvage.lostParts().stream().map(part -> JsonWriter.quoted(part.name())).toList())
        .array("staleRanges", salvage.staleRanges().stream().map(SalvageReport::json).toList())
        .array("lostKeys", losses.keys().stream().map(SalvageReport::json).toList())
        .array("lostRanges", losses.ranges().stream().map(SalvageReport::json).toList())
        .array(
            "possiblyDeletedKeys",
            losses.possiblyDeleted().stream().map(SalvageReport::json).toList());
  }

  private static String json(KeyRange range) {
    return new JsonWriter()
        .json("key", json(range.from()))
        .json("rangeEnd", json(Objects.requireNonNullElse(range.to(), KeyRange.NO_END)))
        .end();
  }

  private static String json(Bytes key) {
    return JsonWriter.quoted(Base64.getEncoder().encodeToString(key.toArray()));
  }
}
