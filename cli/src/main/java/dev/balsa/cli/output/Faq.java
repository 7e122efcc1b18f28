package dev.balsa.cli.output;

import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sections of docs/faq.md that error messages refer to. The page is bundled in the jar. */
public enum Faq {
  USAGE("invalid-arguments"),
  UNREADABLE_TEXT("text-cannot-be-decoded"),
  FAILED("other-failures"),
  NO_SUCH_KEY("key-not-found"),
  REJECTED("the-request-was-rejected"),
  SECOND_COPY("the-member-is-already-running"),
  ADDRESS_BUSY("a-port-is-in-use"),
  ADDRESS_UNUSABLE("an-address-cannot-be-used"),
  CORRUPT("a-log-is-corrupt"),
  UNSUPPORTED_FORMAT("the-data-has-an-unsupported-format"),
  SALVAGE_INCOMPLETE("a-salvage-is-incomplete"),
  UPGRADE_BLOCKED("the-cluster-level-cannot-be-raised"),
  WRONG_IDENTITY("a-data-directory-belongs-to-another-member"),
  CERTIFICATES("certificates-cannot-be-used"),
  RETIRED("a-member-was-fenced"),
  REMOVED("a-member-was-removed"),
  OTHER_MEMBERS("the-member-list-does-not-match"),
  DIRECTORY_GONE("a-data-directory-is-missing"),
  DIRECTORY("a-directory-cannot-be-used"),
  NO_LOG("no-log-found"),
  UNAVAILABLE("the-cluster-is-unavailable"),
  UNKNOWN("the-outcome-is-unknown"),
  NODE_FAILED("a-member-stopped-unexpectedly"),
  STORE_FULL("the-store-is-full"),
  OUT_OF_MEMORY("out-of-memory"),
  DIVERGED("members-have-different-states"),
  INTERRUPTED("ctrl-c"),
  JAVA("which-java"),
  NOT_READY("doctor-reports-a-problem"),
  SEED_FAILED("a-seed-failed"),
  HISTORY("a-history-is-not-linearizable"),
  PAGE("the-page-cannot-be-displayed"),
  UNEXPECTED("an-unexpected-error");

  private static final String FILE = "faq.md";

  private final String anchor;

  Faq(String anchor) {
    this.anchor = anchor;
  }

  /** Returns the section for an exit code; the constants have the same names. */
  public static Faq of(ExitCode code) {
    return code == ExitCode.DONE ? USAGE : valueOf(code.name());
  }

  /** Returns the link anchor of the section. */
  public String anchor() {
    return anchor;
  }

  /** Returns all sections, including their headings, by anchor and in file order. */
  public static Map<String, String> sections() {
    Map<String, String> sections = new LinkedHashMap<>();
    StringBuilder section = new StringBuilder();
    String anchor = null;
    for (String line : text().split("\n", -1)) {
      if (line.startsWith("## ")) {
        add(sections, anchor, section);
        section.setLength(0);
        anchor = slug(line.substring(3));
      }
      section.append(line).append('\n');
    }
    add(sections, anchor, section);
    return sections;
  }

  private static void add(
      Map<String, String> sections, @Nullable String anchor, StringBuilder section) {
    if (anchor != null) {
      sections.put(anchor, section.toString().strip());
    }
  }

  /** Converts a heading to its Markdown link anchor. */
  private static String slug(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9 -]", "").strip().replace(' ', '-');
  }

  private static String text() {
    try (InputStream file = Faq.class.getResourceAsStream(FILE)) {
      if (file == null) {
        throw new IllegalStateException("missing resource " + FILE);
      }
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
