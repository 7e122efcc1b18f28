package dev.balsa.telemetry;

import java.util.function.LongSupplier;

/**
 * A counter or gauge of an embedded member, for adapters to monitoring systems.
 *
 * @param name a dot-separated name, such as {@code balsa.commit.index}; a unit is part of the name
 * @param description one sentence of help text
 * @param isCounter whether the value only increases while the member runs
 * @param value reads the current value; thread-safe, and does not block
 */
public record Metric(String name, String description, boolean isCounter, LongSupplier value) {}
