package dev.balsa.architecture;

import static dev.balsa.architecture.Modules.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import dev.balsa.testing.LintTest;
import dev.balsa.testing.Sources;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the snippets in the Javadoc of the exported types and in the library's guide. */
@LintTest
final class SnippetsTest {
  private static final Pattern SNIPPET = Pattern.compile("\\{@snippet\\s*:");
  private static final List<String> JDK_PACKAGES =
      List.of(
          "java.nio.file", "java.time", "java.util", "java.util.concurrent", "java.util.function");

  /**
   * Blocks with a title are files of a project, which {@code bin/check spring} or {@code
   * RelayPageTest} checks.
   */
  private static final Pattern JAVA_BLOCK = Pattern.compile("(?ms)^ *```java *\n(.*?)^ *```");

  private static final List<String> GUIDE_PACKAGES =
      List.of(
          "dev.balsa.core",
          "dev.balsa.log.segments",
          "dev.balsa.node",
          "dev.balsa.node.driver",
          "dev.balsa.node.sessions",
          "dev.balsa.server",
          "dev.balsa.testkit",
          "java.net",
          "java.util.concurrent.atomic",
          "org.junit.jupiter.api",
          "org.springframework.context.annotation",
          "static org.junit.jupiter.api.Assertions");

  /** These are imported by name, because the engine also has a type Configuration. */
  private static final String SPRING_IMPORTS =
      """
      import org.springframework.context.annotation.Configuration;
      import org.springframework.scheduling.annotation.Scheduled;
      import org.springframework.stereotype.Component;
      """;

  /** What the guide's fragments take from the text around them. */
  private static final String GUIDE_CONTEXT =
      """
      class GuideContext {
        record Order(String item, int count) {}
        record State(Map<String, Long> accounts) {}
        Balsa balsa;
        BalsaMember member;
        MemberBuilder builder;
        DistributedMap<String, Order> orders;
        DistributedDeque<String> jobs;
        Map<String, Long> index;
        dev.balsa.recipes.Registration<String> registration;
        InetSocketAddress clients;
        Path certificate, key, trustedCa;
        RaftNode node;
        NodeSettings settings;
        SegmentedLog log;
        Transport transport;
        StateMachine myMachine;
        NodeObserver observer;
        Supplier<Long> query;
        Bytes command;
        String ownPart, otherPart, transfer;
        dev.balsa.recipes.Hold hold;
        DistributedValue<Integer> last;
        int number;
        interface Billing { static void run(Balsa balsa, List<Integer> mailed) {} }
        interface Reports { void send(); }
        void ship(String order) {}
        String awaitOrder(int partition, long offset) throws InterruptedException { return ""; }
        void checkLimits(String transfer) {}
        void acknowledge(String transfer) {}
        void export(long token) {}
        void migrate(long token) {}
        void startScheduler(dev.balsa.recipes.Hold hold) {}
        void stopScheduler() {}
      }
      """;

  @TempDir Path directory;

  /** An entry type is one that an application implements, or an interface that it obtains. */
  @Test
  void everyEntryTypeHasASnippet() {
    Set<String> entryTypes =
        new TreeSet<>(
            List.of(
                "dev.balsa.Balsa",
                "dev.balsa.BalsaMember",
                "dev.balsa.Machine",
                "dev.balsa.codec.Codec",
                "dev.balsa.telemetry.RequestObserver"));
    Stream.of("dev.balsa.Balsa", "dev.balsa.BalsaMember")
        .flatMap(name -> MAIN.get(name).getMethods().stream())
        .map(method -> method.getRawReturnType())
        .filter(type -> type.isInterface() && Exports.TYPES.contains(type))
        .forEach(type -> entryTypes.add(type.getName()));

    assertThat(entryTypes).hasSizeGreaterThan(15).isSubsetOf(snippets().keySet());
  }

  @Test
  void everySnippetCompiles() throws IOException {
    assertThat(errors(snippets())).isEmpty();
  }

  @Test
  void aWrongSnippetIsReported() throws IOException {
    List<String> wrong = snippets("/**\n * {@snippet :\n * if (true) { balsa.fly(); }\n * }\n */");

    assertThat(errors(Map.of("Wrong", wrong))).contains("balsa.fly()");
  }

  @Test
  void everyJavaBlockOfTheGuideCompiles() throws IOException {
    Map<String, String> pages = new TreeMap<>();
    Path guide = Sources.root().resolve("docs/library");
    try (Stream<Path> files = Files.walk(guide)) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        pages.put(guide.relativize(page).toString(), Files.readString(page));
      }
    }

    assertThat(JAVA_BLOCK.matcher(String.join("\n", pages.values())).results())
        .hasSizeGreaterThan(30);
    assertThat(guideErrors(pages)).isEmpty();
  }

  @Test
  void aWrongBlockOfTheGuideIsReported() throws IOException {
    assertThat(guideErrors(Map.of("wrong.md", "```java\nbalsa.fly();\n```\n")))
        .contains("wrong_md_1.java", "balsa.fly()");
  }

  /** Compiles each block as a file, as classes, as methods or as statements. */
  private String guideErrors(Map<String, String> pages) throws IOException {
    String imports = imports(GUIDE_PACKAGES);
    List<Path> files = new ArrayList<>();
    files.add(Files.writeString(directory.resolve("GuideContext.java"), imports + GUIDE_CONTEXT));
    for (var page : pages.entrySet()) {
      Matcher block = JAVA_BLOCK.matcher(page.getValue());
      for (int number = 1; block.find(); number++) {
        String name = page.getKey().replaceAll("\\W", "_") + "_" + number;
        String code = block.group(1).replace("…", "");
        String members =
            code.matches("(?s)(@|class |public ).*")
                ? code
                : "void run() throws Exception {\n" + code + "}";
        String header = code.contains("@Bean") ? imports + SPRING_IMPORTS : imports;
        String source =
            code.startsWith("import ")
                ? code
                : header + "class " + name + " extends GuideContext {\n" + members + "}";
        files.add(Files.writeString(directory.resolve(name + ".java"), source));
      }
    }
    return compile(files);
  }

  private static String imports(List<String> additional) {
    Set<String> packages = new TreeSet<>(JDK_PACKAGES);
    packages.addAll(additional);
    Exports.TYPES.forEach(type -> packages.add(type.getPackageName()));
    return packages.stream().map(each -> "import " + each + ".*;\n").collect(Collectors.joining());
  }

  /** Returns the snippets of each exported top-level type that has any. */
  private static Map<String, List<String>> snippets() {
    Map<String, List<String>> all = new TreeMap<>();
    for (String module : Exports.MODULES) {
      for (JavaClass type : Exports.of(module)) {
        if (type.isTopLevelClass()) {
          String file = module + "/src/main/java/" + type.getName().replace('.', '/') + ".java";
          all.put(type.getName(), snippets(Modules.read(file)));
        }
      }
    }
    all.values().removeIf(List::isEmpty);
    return all;
  }

  private static List<String> snippets(String source) {
    List<String> bodies = new ArrayList<>();
    for (Matcher tag = SNIPPET.matcher(source); tag.find(); ) {
      int end = tag.end();
      for (int depth = 1; depth > 0; end++) {
        depth += source.charAt(end) == '{' ? 1 : source.charAt(end) == '}' ? -1 : 0;
      }
      bodies.add(source.substring(tag.end(), end - 1).replaceAll("(?m)^ *\\*", ""));
    }
    return bodies;
  }

  /** Compiles each snippet as the body of a method, and returns the compiler's errors. */
  private String errors(Map<String, List<String>> snippets) throws IOException {
    List<Path> files = new ArrayList<>();
    for (var type : snippets.entrySet()) {
      String name = type.getKey().replace('.', '_');
      StringBuilder source = new StringBuilder(imports(List.of()));
      source.append("class ").append(name).append(" {\n");
      for (int i = 0; i < type.getValue().size(); i++) {
        source.append(
            "void run%d(Balsa balsa, BalsaMember member) throws Exception {%s}%n"
                .formatted(i, type.getValue().get(i)));
      }
      files.add(Files.writeString(directory.resolve(name + ".java"), source.append('}')));
    }
    return compile(files);
  }

  private String compile(List<Path> files) throws IOException {
    List<String> options =
        List.of("--release", "25", "-proc:none", "-d", directory.toString(), "-cp", classPath());
    StringWriter output = new StringWriter();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager sources = compiler.getStandardFileManager(null, null, null)) {
      var units = sources.getJavaFileObjectsFromPaths(files);
      boolean compiled = compiler.getTask(output, sources, null, options, null, units).call();
      return compiled ? "" : "errors:\n" + output;
    }
  }

  private static String classPath() {
    List<String> entries = new ArrayList<>();
    for (String module : Modules.ALL) {
      entries.add(Sources.root().resolve(module).resolve("target/classes").toString());
    }
    entries.add(
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
    return String.join(File.pathSeparator, entries);
  }
}
