package dev.balsa.cli.client;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses the number of an existing member. A replacement is listed as {@code 3~1f2e3d4c}, but the
 * server selects members by number, so ignoring the suffix could select the member that it
 * replaces.
 */
final class MemberNumber implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    try {
      return Long.valueOf(text);
    } catch (NumberFormatException e) {
      int suffix = text.indexOf('~');
      throw new TypeConversionException(
          "'"
              + text
              + "' is not a member number; "
              + (suffix > 0 ? "use " + text.substring(0, suffix) : "see 'balsa member list'"));
    }
  }
}
