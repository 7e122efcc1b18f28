package dev.balsa.cli.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.internal.backup.Salvage;
import dev.balsa.kv.requests.KeyRange;
import java.util.Base64;
import java.util.Objects;

/** Describes what {@code balsa restore --salvage} could not restore. */
final class SalvageReport {
  private SalvageReport() {}

  /** Returns one line for each loss. */
  static String text(Salvage salvage) {
    StringBuilder text = new StringBuilder();
    for (Bytes key : salvage.losses().keys()) {
      text.append("Lost the key ").append(quoted(key)).append(".\n");
    }
    for (KeyRange range : salvage.losses().ranges()) {
      Bytes to = range.to();
      text.append(
          "Keys with unknown names may be missing from %s up to %s.\n"
              .formatted(
                  range.from().isEmpty() ? "the start" : quoted(range.from()),
                  to == null ? "the end" : quoted(to)));
    }
    if (salvage.logProblem() != null) {
      text.append(
          ("No entry after %s was applied, because %s. The last known entry is %s. The keys that"
                  + " those entries changed have earlier values; 'balsa log cat' shows the readable"
                  + " entries.\n")
              .formatted(salvage.appliedIndex(), salvage.logProblem(), salvage.lastIndex()));
    }
    return text.isEmpty() ? "No loss was found.\n" : text.toString();
  }

  private static String quoted(Bytes key) {
    return JsonWriter.quoted(key.utf8());
  }

  /** Adds the losses. Keys and ranges are encoded as in etcd's JSON. */
  static void addTo(JsonWriter json, Salvage salvage) {
    json.number("keys", salvage.store().view().keyCount())
        .number("lastIndex", salvage.appliedIndex())
        .number("lastKnownIndex", salvage.lastIndex())
        .bool("logComplete", salvage.logProblem() == null)
        .array("lostKeys", salvage.losses().keys().stream().map(SalvageReport::json).toList())
        .array("lostRanges", salvage.losses().ranges().stream().map(SalvageReport::json).toList());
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
