package dev.balsa.cli.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.internal.backup.Salvage;
import dev.balsa.kv.requests.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes what {@code balsa restore --salvage} has restored, and whether it can be trusted. */
final class SalvageReport {
  private static final String FILE_NAME = "salvage-report.txt";

  /** The number of keys and ranges that are printed, so that the summary stays on the screen. */
  private static final int PRINTED_MAX = 10;

  private final Salvage salvage;
  private final List<String> summary = new ArrayList<>();
  private final List<String> details = new ArrayList<>();
  private @Nullable Path file;

  /** Creates the report and, unless nothing is lost, saves it in the new data directory. */
  SalvageReport(Salvage salvage, Path directory) {
    this.salvage = salvage;
    String restored = "Restored " + RestoreCommand.count(salvage.store().view().keyCount(), "key");
    if (salvage.isVerified()) {
      summary.add("The salvage is verified" + (salvage.isComplete() ? "." : ", but INCOMPLETE."));
      summary.add(restored + " as of entry " + salvage.appliedIndex() + ".");
      add("key", "lost", salvage.losses().keys(), SalvageReport::quoted);
      add("range", "with unknown losses", salvage.losses().ranges(), SalvageReport::text);
    } else {
      summary.add("The salvage is UNVERIFIED, because " + salvage.doubt() + ".");
      summary.add(restored + ". Any key may be missing, stale, deleted or uncommitted.");
      summary.add("Leases, users, roles and state machines may be lost.");
    }
    if (salvage.mayHaveLostAuthentication()) {
      summary.add("AUTHENTICATION IS DISABLED, although the former cluster may have had it.");
    }
    if (salvage.stopReason() != null) {
      summary.add(
          "The entries after %s were not applied, because %s."
              .formatted(salvage.appliedIndex(), salvage.stopReason()));
    }
    if (salvage.isComplete()) {
      summary.add(
          "No loss was found. Writes that never reached this disk leave no trace, so check the"
              + " latest one that you know of.");
    } else {
      save(directory.resolve(FILE_NAME));
    }
  }

  private <T> void add(String noun, String state, List<T> items, Function<T, String> text) {
    if (!items.isEmpty()) {
      summary.add(RestoreCommand.count(items.size(), noun) + " " + state + ".");
      items.forEach(item -> details.add(noun + " " + state + ": " + text.apply(item)));
    }
  }

  private void save(Path path) {
    try {
      file = Files.write(path, Stream.concat(summary.stream(), details.stream()).toList());
    } catch (IOException e) {
      summary.add(
          "Cannot write " + path + " (" + e.getMessage() + "), so everything is listed here.");
    }
  }

  /** Returns the summary, followed by the first few keys. */
  String text() {
    List<String> lines = new ArrayList<>(summary);
    int printed = file == null ? details.size() : Math.min(PRINTED_MAX, details.size());
    lines.addAll(details.subList(0, printed));
    if (printed < details.size()) {
      lines.add("... and " + (details.size() - printed) + " more.");
    }
    if (file != null) {
      lines.add("The full report is in " + file + ".");
    }
    return String.join("\n", lines);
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

  /** Adds the result. Keys and ranges are encoded as in etcd's JSON. */
  void addTo(JsonWriter json) {
    json.bool("verified", salvage.isVerified())
        .bool("complete", salvage.isComplete())
        .number("keys", salvage.store().view().keyCount());
    if (salvage.isVerified()) {
      json.number("lastIndex", salvage.appliedIndex())
          .array("lostKeys", salvage.losses().keys().stream().map(SalvageReport::json).toList())
          .array(
              "lostRanges", salvage.losses().ranges().stream().map(SalvageReport::json).toList());
    }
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
