package dev.balsa.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Bundles the page's files into one document that works offline.
 *
 * <p>The modules are concatenated into one script in dependency order, so top-level names must be
 * unique across modules and imports must not be renamed. The document's content security policy
 * allows only its own script and style, identified by their hashes.
 */
public final class PageFile {
  private static final Pattern STYLE =
      Pattern.compile("<link rel=\"stylesheet\" href=\"([\\w./-]+)\">\\n?");
  private static final Pattern SCRIPT =
      Pattern.compile("<script type=\"module\" src=\"([\\w.-]+)\"></script>");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:\\{[^}]*}|\\* as \\w+) from '(\\.[\\w./-]+)';\\n");
  private static final Pattern EXPORT = Pattern.compile("(?m)^export (?=const|class|function)");
  private static final Pattern COMMENT = Pattern.compile("(?ms)^ *+/\\*(?:(?!\\*/).)*+\\*/\\n");
  private static final Pattern INDENT = Pattern.compile("(?m)^ ++");
  private static final Pattern CORE_EXPORTS = Pattern.compile("export\\s*\\{([^}]*)}\\s*;?\\s*$");
  private static final Pattern RENAMED = Pattern.compile("([\\w$]+)\\s+as\\s+([\\w$]+)");
  private static final Path CORE = Path.of("core.js");

  private final Path directory;
  private final Set<Path> seen = new HashSet<>();
  private final Map<Path, String> modules = new LinkedHashMap<>();

  private PageFile(Path directory, String core, String version) {
    this.directory = directory;
    seen.add(CORE);
    modules.put(CORE, core(core, version));
  }

  /**
   * Writes {@code index.html} and {@code challenges.jar}.
   *
   * @param arguments the root of the checkout, and the output directory
   */
  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 2) {
      throw new IllegalArgumentException("expected the checkout and the output directory");
    }
    build(Path.of(arguments[0]), System.getProperty("java.class.path"), Path.of(arguments[1]));
  }

  /** Writes both files, and leaves intermediate files in subdirectories of the output. */
  static void build(Path checkout, String classPath, Path output) throws IOException {
    Path work = Files.createTempDirectory(output, "core");
    Path jar = output.resolve("challenges.jar");
    WeakenedCore weakened = new WeakenedCore(checkout);
    weakened.writeJar(jar, work);
    String core = CoreTranslation.translate(jar, classPath, work);
    Path sources = checkout.resolve("teaching/page/src/main/page");
    Files.writeString(output.resolve("index.html"), join(sources, core, weakened.version()));
  }

  /**
   * Returns the bundled page.
   *
   * @param directory the directory that contains {@code index.html} and the files that it
   *     references
   * @param core the source of the module {@code core.js}
   * @param version identifies the core in links
   */
  static String join(Path directory, String core, String version) throws IOException {
    return new PageFile(directory, core, version).join();
  }

  private String join() throws IOException {
    String index = Files.readString(directory.resolve("index.html"));
    StringBuilder style = new StringBuilder();
    Matcher styles = STYLE.matcher(index);
    while (styles.find()) {
      style.append(minify(Files.readString(directory.resolve(styles.group(1)))));
    }
    Matcher script = SCRIPT.matcher(index);
    if (!script.find()) {
      throw new IOException("index.html has no module script");
    }
    add(Path.of(script.group(1)));
    String code = "\n" + String.join("\n", modules.values());
    String policy =
        ("default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:; connect-src"
                + " 'self'; script-src '%s'; style-src '%s'")
            .formatted(hash(code), hash(style.toString()));
    String head =
        "<meta http-equiv=\"Content-Security-Policy\" content=\""
            + policy
            + "\">\n<style>"
            + style
            + "</style>\n";
    String page = STYLE.matcher(index).replaceAll("");
    page = page.replace(script.group(), "<script type=\"module\">" + code + "</script>");
    return page.replace("<title>", head + "<title>");
  }

  /** Adds a module after its imports. */
  private void add(Path name) throws IOException {
    if (!seen.add(name)) {
      return;
    }
    String text = Files.readString(directory.resolve(name));
    Matcher imports = IMPORT.matcher(text);
    while (imports.find()) {
      add(name.resolveSibling(imports.group(1)).normalize());
    }
    String body = EXPORT.matcher(IMPORT.matcher(text).replaceAll("")).replaceAll("");
    modules.put(name, minify(body).strip() + "\n");
  }

  /** Strips comments and indentation. String literals therefore must not span lines. */
  private static String minify(String text) {
    return INDENT.matcher(COMMENT.matcher(text).replaceAll("")).replaceAll("");
  }

  /** Converts the translated module to an object that holds its exports. */
  private static String core(String module, String version) {
    Matcher exports = CORE_EXPORTS.matcher(module);
    if (!exports.find()) {
      throw new IllegalArgumentException("the translated core has no exports");
    }
    String names =
        RENAMED
            .matcher(exports.group(1))
            .results()
            .map(name -> name.group(2) + ": " + name.group(1))
            .collect(Collectors.joining(", "));
    return "const core = (() => {\n%s\nreturn { BUILD: '%s', %s };\n})();\n"
        .formatted(module.substring(0, exports.start()), version, names);
  }

  private static String hash(String text) {
    return "sha256-" + Base64.getEncoder().encodeToString(sha256(text));
  }

  private static byte[] sha256(String text) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
