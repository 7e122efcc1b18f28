package dev.balsa.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Builds {@code target/launcher/balsa.jar} for {@code ./balsa}: once, also if several launchers ask
 * at the same time.
 *
 * <p>Arguments: the root of the checkout; the checksum of its sources, which is stored beside the
 * jar; and "terminal" if messages go to one.
 */
public final class ProgramBuild {
  static final List<String> PLATFORMS =
      List.of("linux-x86_64", "linux-aarch_64", "osx-x86_64", "osx-aarch_64");

  private final Path root;
  private final Path output;
  private final Libraries libraries;

  private ProgramBuild(Path root) {
    this.root = root;
    this.output = root.resolve("target/launcher");
    this.libraries = new Libraries(root, Libraries.OF_THE_PROGRAM);
  }

  /** Ends with 0 if the jar is there, and with 1 and a message if not. */
  public static void main(String[] args) throws IOException, InterruptedException, BuildException {
    ProgramBuild build = new ProgramBuild(Path.of(args[0]));
    if (args[1].equals("--list-libraries")) {
      build.listLibraries();
      return;
    }
    boolean terminal = args.length > 2 && args[2].equals("terminal");
    new SingleBuild("Balsa", build.output.resolve("balsa.jar"))
        .run(build.root, args[1], terminal, build::build);
  }

  private void build(Progress progress) throws IOException, InterruptedException, BuildException {
    Poms poms = Poms.read(root);
    List<Library> wanted = libraries.fetch(poms, platform(), progress);
    // While the processor compiles, the network has nothing else to do.
    Thread early = Thread.ofVirtual().start(() -> PageBuild.fetchEarly(root));
    List<Path> jars = wanted.stream().filter(Library::isJar).map(libraries::file).toList();
    List<List<Path>> modules = new ArrayList<>();
    for (String module : poms.modules()) {
      List<Path> folders = new ArrayList<>(List.of(root.resolve(module).resolve("src/main/java")));
      Path protobuf = root.resolve(module).resolve("src/main/protobuf");
      if (Files.isDirectory(protobuf)) {
        folders.add(generate(protobuf, output.resolve("generated").resolve(module), wanted));
      }
      modules.add(folders);
    }
    ProgramJar program = new ProgramJar();
    for (Path jar : jars) {
      program.addLibrary(jar);
    }
    program.add(new Compilation().run(poms.release(), modules, jars, progress));
    program.addResources(poms);
    program.describe(poms.manifest());
    program.write(output.resolve("balsa.jar"));
    CacheBuild.record(
        output,
        progress,
        "-XX:+UseSerialGC",
        "-jar",
        output.resolve("balsa.jar").toString(),
        "--help");
    early.join();
  }

  private void listLibraries() throws IOException, InterruptedException, BuildException {
    Libraries ofThePage = new Libraries(root, Libraries.OF_THE_PAGE);
    System.err.println("Written: " + libraries.update(Poms.read(root), PLATFORMS));
    System.err.println(
        "Written: " + ofThePage.update(Poms.read(root, PageBuild.MODULE), List.of(platform())));
  }

  private Path generate(Path protobuf, Path target, List<Library> wanted)
      throws IOException, InterruptedException, BuildException {
    Library protoc =
        wanted.stream()
            .filter(library -> !library.isJar())
            .findFirst()
            .orElseThrow(
                () -> new BuildException("No protobuf compiler is known for " + platform()));
    Path program = libraries.file(protoc);
    if (!program.toFile().setExecutable(true)) {
      throw new BuildException(program + " cannot be made executable.");
    }
    BuildFiles.deleteAll(target);
    Files.createDirectories(target);
    List<String> command =
        new ArrayList<>(
            List.of(program.toString(), "--proto_path=" + protobuf, "--java_out=" + target));
    BuildFiles.below(protobuf).forEach(file -> command.add(file.toString()));
    Process process = new ProcessBuilder(command).inheritIO().start();
    if (process.waitFor() != 0) {
      throw new BuildException("The protobuf files do not compile.");
    }
    return target;
  }

  /** This machine in the words of Maven's classifiers. */
  static String platform() {
    String system = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    String processor = System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64";
    return (system.startsWith("mac") ? "osx-" : "linux-") + processor;
  }
}
