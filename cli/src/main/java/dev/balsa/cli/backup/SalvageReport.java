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
      text.append("Keys with unknown names may be missing %s.\n".formatted(text(range)));
    }
    if (salvage.logProblem() != null) {
      text.append(
          ("No entry after %s was applied, because %s. Later changes of keys, leases, users,"
                  + " roles and state machines are lost.\n")
              .formatted(salvage.appliedIndex(), salvage.logProblem()));
    }
    for (KeyRange range : salvage.staleRanges()) {
      text.append(
          range.equals(KeyRange.ALL)
              ? "Any key may be stale, even if it is not listed, because entries cannot be read.\n"
              : range.isSingleKey()
                  ? "Possibly stale: the key " + quoted(range.from()) + ".\n"
                  : "Possibly stale: the keys " + text(range) + ".\n");
    }
    return text.isEmpty() ? "No loss was found.\n" : text.toString();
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
  static void addTo(JsonWriter json, Salvage salvage) {
    json.number("keys", salvage.store().view().keyCount())
        .number("lastIndex", salvage.appliedIndex())
        .bool("logComplete", salvage.logProblem() == null)
        .array("staleRanges", salvage.staleRanges().stream().map(SalvageReport::json).toList())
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
