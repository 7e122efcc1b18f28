package dev.balsa.telemetry;

import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A counter or gauge of a member or a client, for adapters to monitoring systems.
 *
 * @param name a dot-separated name, such as {@code balsa.commit.index}; a unit is part of the name
 * @param description one sentence of help text
 * @param isCounter whether the value only increases while the member runs
 * @param value reads the current value; thread-safe, and does not block
 * @param tags constant tags by name, such as the version of {@code balsa.build.info}
 */
public record Metric(
    String name,
    String description,
    boolean isCounter,
    LongSupplier value,
    Map<String, String> tags) {
  /** Copies the tags. */
  public Metric {
    tags = Map.copyOf(tags);
  }

  /**
   * Creates a metric without tags.
   *
   * @param name a dot-separated name
   * @param description one sentence of help text
   * @param isCounter whether the value only increases while the member runs
   * @param value reads the current value
   */
  public Metric(String name, String description, boolean isCounter, LongSupplier value) {
    this(name, description, isCounter, value, Map.of());
  }
}
