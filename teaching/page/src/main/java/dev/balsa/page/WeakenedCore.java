package dev.balsa.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.core.Raft;
import dev.balsa.page.challenge.Challenge;
import dev.balsa.page.challenge.RemovedRule;
import dev.balsa.playground.World;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Builds the core for "Break Raft" by inserting a switch for each challenge into a copy of the
 * core's sources. The shipped core contains no such switch.
 */
final class WeakenedCore {
  /**
   * Replaces text that must occur exactly once in a source file of the core.
   *
   * @param replacement the new text, in which {@code REMOVED} is true while the rule is removed
   */
  record Substitution(Challenge challenge, String file, String original, String replacement) {
    String applyTo(String source) throws IOException {
      int at = source.indexOf(original);
      if (at < 0 || at != source.lastIndexOf(original)) {
        throw new IOException(
            "The challenge '%s' expects this text exactly once in %s.java: %s. Update WeakenedCore."
                .formatted(challenge.id(), file, original));
      }
      String removed =
          "%s.is(%s.%s)"
              .formatted(RemovedRule.class.getName(), Challenge.class.getName(), challenge);
      return source.replace(original, replacement.replace("REMOVED", removed));
    }
  }

  private static final List<Substitution> SUBSTITUTIONS =
      List.of(
          // Candidates and leaders keep their own vote; otherwise rivals would only swap votes.
          new Substitution(
              Challenge.ONE_VOTE,
              "Voting",
              "state.votedFor() != HardState.NONE",
              "REMOVED ? state.votedFor() == state.id() : state.votedFor() != HardState.NONE"),
          new Substitution(
              Challenge.ONE_VOTE,
              "State",
              "Check.that(votedFor == HardState.NONE,",
              "Check.that(REMOVED || votedFor == HardState.NONE,"),
          new Substitution(
              Challenge.PERSISTED_VOTE,
              "State",
              "new HardState(term, votedFor)",
              "new HardState(term, REMOVED ? HardState.NONE : votedFor)"),
          new Substitution(
              Challenge.ELECTION_RESTRICTION,
              "State",
              "return lastLogTerm > ownTerm",
              "return REMOVED || lastLogTerm > ownTerm"),
          // A follower still rejects entries that would leave a gap in its log.
          new Substitution(
              Challenge.CONSISTENCY_CHECK,
              "Follower",
              "if (!log.holds(request.prevLogIndex(), request.prevLogTerm())) {",
              "if (REMOVED ? request.prevLogIndex() > log.lastIndex()"
                  + " : !log.holds(request.prevLogIndex(), request.prevLogTerm())) {"),
          new Substitution(
              Challenge.CONSISTENCY_CHECK,
              "Follower",
              "if (lacksAcknowledged(request)) {",
              "if (!REMOVED && lacksAcknowledged(request)) {"),
          new Substitution(
              Challenge.CURRENT_TERM_COMMIT,
              "Leader",
              "if (log.termOf(index) != state.term()) {",
              "if (!REMOVED && log.termOf(index) != state.term()) {"),
          new Substitution(
              Challenge.READ_CONFIRMATION,
              "Leader",
              "reads.confirmed(followers.quorumRound(round),",
              "reads.confirmed(REMOVED ? round : followers.quorumRound(round),"),
          new Substitution(
              Challenge.PRE_VOTE,
              "Candidate",
              "if (state.membership().isSoleVoter()) {",
              "if (REMOVED || state.membership().isSoleVoter()) {"));

  private final Path sources;
  private final Path challengeSources;

  /** Uses the sources of the package {@code dev.balsa.core} in the given checkout. */
  WeakenedCore(Path checkout) {
    this.sources = checkout.resolve("engine/core/src/main/java/dev/balsa/core");
    this.challengeSources =
        checkout.resolve("teaching/page/src/main/java/dev/balsa/page/challenge");
  }

  /** Returns the version that links record: a checksum of the core and of the challenges. */
  String version() throws IOException {
    CRC32 checksum = new CRC32();
    for (Path file :
        Stream.concat(files(sources).stream(), files(challengeSources).stream()).toList()) {
      checksum.update(Files.readString(file).replace("\r", "").getBytes(UTF_8));
    }
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  /**
   * Writes a self-contained jar with the weakened core, the playground and the challenges.
   *
   * @param work an empty directory for intermediate files, which the caller deletes
   * @throws IOException if a substitution no longer matches or compiles
   */
  void writeJar(Path jar, Path work) throws IOException {
    Map<String, byte[]> classes = new TreeMap<>();
    for (Class<?> type : List.of(Raft.class, World.class, Challenge.class)) {
      readPackage(location(type), type, classes);
    }
    readPackage(compile(work), Raft.class, classes);
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, version());
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      // A fixed time for each entry keeps the jar reproducible.
      out.putNextEntry(entry("META-INF/MANIFEST.MF"));
      manifest.write(out);
      for (Map.Entry<String, byte[]> each : classes.entrySet()) {
        out.putNextEntry(entry(each.getKey()));
        out.write(each.getValue());
      }
    }
  }

  private static JarEntry entry(String name) {
    JarEntry entry = new JarEntry(name);
    entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
    return entry;
  }

  private Path compile(Path work) throws IOException {
    Map<String, String> changed = new TreeMap<>();
    for (Substitution substitution : SUBSTITUTIONS) {
      String name = substitution.file() + ".java";
      String source = changed.getOrDefault(name, Files.readString(sources.resolve(name)));
      changed.put(name, substitution.applyTo(source));
    }
    List<Path> files = new ArrayList<>();
    for (Map.Entry<String, String> source : changed.entrySet()) {
      files.add(Files.writeString(work.resolve(source.getKey()), source.getValue()));
    }
    Path output = Files.createDirectory(work.resolve("classes"));
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    StringWriter errors = new StringWriter();
    StringJoiner classPath = new StringJoiner(File.pathSeparator);
    for (Class<?> type : List.of(Raft.class, World.class, Challenge.class, Nullable.class)) {
      classPath.add(location(type).toString());
    }
    // TeaVM reads these classes, and cannot read the class files of a JDK that is newer than it.
    List<String> options =
        List.of(
            "--release", "25", "-proc:none", "-cp", classPath.toString(), "-d", output.toString());
    try (StandardJavaFileManager manager = javac.getStandardFileManager(null, null, UTF_8)) {
      var units = manager.getJavaFileObjectsFromPaths(files);
      if (!javac.getTask(errors, manager, null, options, null, units).call()) {
        throw new IOException(
            "The weakened core does not compile. Update WeakenedCore.\n" + errors);
      }
    }
    return output;
  }

  /** Reads the classes of a type's package and its subpackages from a directory or a jar. */
  private static void readPackage(Path root, Class<?> type, Map<String, byte[]> classes)
      throws IOException {
    if (Files.isRegularFile(root)) {
      try (FileSystem jar = FileSystems.newFileSystem(root)) {
        readPackage(jar.getPath("/"), type, classes);
      }
      return;
    }
    for (Path file : files(root.resolve(type.getPackageName().replace('.', '/')))) {
      classes.put(root.relativize(file).toString().replace('\\', '/'), Files.readAllBytes(file));
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static Path location(Class<?> type) throws IOException {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
  }
}
