package dev.balsa.bench.far;

import static java.util.Objects.requireNonNullElse;

import dev.balsa.bench.far.Conditions.SlowSyncs;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that replace the conditions of every scenario. */
final class ConditionOptions {
  private static final Pattern QUANTITY = Pattern.compile("(\\d+(?:\\.\\d+)?)(.*)");

  @Option(
      names = "--round-trip",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Round-trip time between members, such as 40ms or 500us; at most 1s.")
  private @Nullable Duration roundTrip;

  @Option(
      names = "--link-rate",
      paramLabel = "RATE",
      converter = RateConverter.class,
      description = "Rate of each connection between members, such as 100mbit, 1gbit or unlimited.")
  private @Nullable Long bitsPerSecond;

  @Option(
      names = "--sync",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Minimum duration of a sync, such as 5ms; at most 1s. Library only.")
  private @Nullable Duration sync;

  @Option(
      names = "--slow-syncs",
      paramLabel = "SHARE:TIME",
      converter = SlowSyncsConverter.class,
      description = "Share and duration of slow syncs, such as 2%%:50ms. Library only.")
  private @Nullable SlowSyncs slowSyncs;

  /** Returns a scenario's conditions, with those replaced for which an option was given. */
  Conditions applyTo(Conditions standard) {
    return new Conditions(
        requireNonNullElse(roundTrip, standard.roundTrip()),
        requireNonNullElse(bitsPerSecond, standard.bitsPerSecond()),
        requireNonNullElse(sync, standard.sync()),
        requireNonNullElse(slowSyncs, standard.slowSyncs()));
  }

  static final class TimeConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      Map<String, Double> units = Map.of("us", 1e3, "ms", 1e6, "s", 1e9);
      String expected = "a time from 0ms to 1s, such as 40ms";
      return text.equals("0")
          ? Duration.ZERO
          : Duration.ofNanos(Math.round(parse(text, units, 0, 1e9, expected)));
    }
  }

  static final class RateConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      Map<String, Double> units = Map.of("mbit", 1e6, "gbit", 1e9);
      String expected = "a rate from 1mbit to 100gbit, or unlimited";
      return text.equals("unlimited")
          ? Conditions.UNLIMITED
          : Math.round(parse(text, units, 1e6, 1e11, expected));
    }
  }

  static final class SlowSyncsConverter implements ITypeConverter<SlowSyncs> {
    @Override
    public SlowSyncs convert(String text) {
      String[] parts = text.split(":", -1);
      if (parts.length != 2) {
        throw invalid(text, "SHARE:TIME, such as 2%:50ms");
      }
      double share =
          parse(parts[0], Map.of("%", 0.01, "", 1.0), 0, 1, "a share up to 1, such as 0.02 or 2%");
      return new SlowSyncs(share, new TimeConverter().convert(parts[1]));
    }
  }

  private static double parse(
      String text, Map<String, Double> units, double min, double max, String expected) {
    Matcher matcher = QUANTITY.matcher(text.toLowerCase(Locale.ROOT));
    if (matcher.matches()) {
      double value =
          Double.parseDouble(matcher.group(1)) * units.getOrDefault(matcher.group(2), Double.NaN);
      if (value >= min && value <= max) {
        return value;
      }
    }
    throw invalid(text, expected);
  }

  private static TypeConversionException invalid(String text, String expected) {
    return new TypeConversionException("'" + text + "' is not " + expected);
  }
}
