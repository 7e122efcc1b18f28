package dev.balsa.bench.framework;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One row of results. Each cell has a JSON key and a column heading. Not thread-safe. */
public final class Row {
  private static final int JSON_DECIMALS = 3;

  private final Map<String, @Nullable Object> values = new LinkedHashMap<>();
  private final Map<String, String> cells = new LinkedHashMap<>();

  /** Adds a string, a boolean or an integer. */
  public Row add(String key, String heading, Object value) {
    cells.put(
        heading,
        switch (value) {
          case Boolean bool -> bool ? "yes" : "no";
          case Number number -> String.format(Locale.ROOT, "%,d", number.longValue());
          default -> value.toString();
        });
    return addJson(key, value);
  }

  /**
   * Adds a measured number. If it is not finite, the cell is empty and the JSON has no such key.
   *
   * @param decimals the number of decimal places in the table; JSON has up to three
   */
  public Row add(String key, String heading, double value, int decimals) {
    if (!Double.isFinite(value)) {
      cells.put(heading, "");
      return this;
    }
    cells.put(heading, String.format(Locale.ROOT, "%,." + decimals + "f", value));
    BigDecimal rounded = BigDecimal.valueOf(value).setScale(JSON_DECIMALS, RoundingMode.HALF_UP);
    return addJson(key, new BigDecimal(rounded.stripTrailingZeros().toPlainString()));
  }

  /**
   * Adds a value that appears only in the JSON output. A list of {@link #values} becomes an array.
   */
  public Row addJson(String key, @Nullable Object value) {
    values.put(key, value);
    return this;
  }

  /** Returns the values by JSON key. */
  public Map<String, @Nullable Object> values() {
    return Collections.unmodifiableMap(values);
  }

  /** Returns the formatted cells by heading. */
  Map<String, String> cells() {
    return cells;
  }
}
