package dev.balsa.cli.launcher;

import static dev.balsa.cli.launcher.JdkSandbox.FIND;
import static dev.balsa.cli.launcher.JdkSandbox.VERSION;
import static dev.balsa.cli.launcher.JdkSandbox.list;
import static dev.balsa.cli.launcher.JdkSandbox.sha256;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.cli.launcher.JdkSandbox.Result;
import dev.balsa.cli.launcher.JdkSandbox.Run;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@code launcher/find-jdk.sh} and {@code launcher/install-jdk.sh} against a server on
 * loopback.
 */
@SystemTest
final class JdkDownloadTest {
  private static final String NAME = "temurin-" + VERSION;
  private static final String PROMPT = "Install it? [Y/n]";

  private JdkSandbox sandbox;
  private JdkMirror mirror;
  private byte[] archive;
  private Path jdks;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    sandbox = new JdkSandbox(directory);
    archive = sandbox.archive("", "true");
    mirror = new JdkMirror(archive);
    sandbox.pin("linux-x64", archive, mirror.url("/releases/jdk.tar.gz"));
    sandbox.environment.put("BALSA_JDK_DOWNLOAD", "yes");
    jdks = sandbox.home.resolve(".cache/balsa/jdks/linux-x64");
  }

  @AfterEach
  void stop() {
    if (mirror != null) {
      mirror.close();
      sandbox.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"curl", "wget"})
  void downloadsOnceAndThenReusesTheJdk(String downloader) throws Exception {
    use(downloader);
    assertInstalled(sandbox.find());
    sandbox.environment.remove("BALSA_JDK_DOWNLOAD");
    assertThat(sandbox.find()).isEqualTo(new Result(0, jdks.resolve(NAME) + "\n", ""));
    assertThat(mirror.requests).containsExactly("/releases/jdk.tar.gz", "/storage");
  }

  @ParameterizedTest
  @CsvSource({
    "Linux, aarch64, GNU libc, .cache/balsa/jdks/linux-arm64, ''",
    "Linux, x86_64, musl libc, .cache/balsa/jdks/linux-musl-x64, ''",
    "Darwin, arm64, none, Library/Caches/balsa/jdks/macos-arm64, Contents/Home"
  })
  void platformsThatShareAHomeDirectoryGetSeparateJdks(
      String system, String processor, String libc, String cache, String path) throws Exception {
    assertInstalled(sandbox.find());
    sandbox.simulate(system, processor, libc);
    Path target = sandbox.home.resolve(cache);
    pinLocalFile(target.getFileName().toString(), sandbox.archive(path, "true"));
    String home = target.resolve(NAME).resolve(path) + "\n";
    assertThat(sandbox.find().out()).isEqualTo(home);
    assertThat(sandbox.find()).isEqualTo(new Result(0, home, ""));
  }

  @Test
  void downloadReplacesAnUntestedJdkOnlyAfterAFailedBuild() throws Exception {
    Path untested = sandbox.home.resolve(".jdks/untested");
    JdkSandbox.writeJdk(untested, "true");
    Files.writeString(untested.resolve("release"), "JAVA_VERSION=\"100\"\n");
    assertThat(sandbox.run(FIND, "").out().strip()).isEqualTo(untested.toString());

    Result replaced = sandbox.run(FIND.replace("99", "--replace-untested 99"), "");
    assertThat(replaced.err()).startsWith("The cause may be JDK 100: ");
    assertInstalled(replaced);
    assertInstalled(sandbox.run(FIND, ""));
  }

  @Test
  void rejectsAnUnsupportedPlatform() throws Exception {
    sandbox.simulate("FreeBSD", "amd64", "none");
    assertFailed(sandbox.find(), "for this platform (FreeBSD-amd64)", "BALSA_JAVA_HOME");
  }

  @Test
  void findsTheJdkOfACondaEnvironment() throws Exception {
    Path jdk = sandbox.home.resolve("env/lib/jvm");
    JdkSandbox.writeJdk(jdk, "true");
    sandbox.environment.put("CONDA_PREFIX", sandbox.home.resolve("env").toString());
    assertThat(sandbox.find()).isEqualTo(new Result(0, jdk + "\n", ""));
  }

  @Test
  void requiresXdgCacheHomeWithoutHome() throws Exception {
    sandbox.environment.remove("HOME");
    assertFailed(sandbox.find(), "set HOME or XDG_CACHE_HOME");
    sandbox.environment.put("XDG_CACHE_HOME", sandbox.home.resolve(".cache").toString());
    assertInstalled(sandbox.find());
    assertThat(sandbox.find().err()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"/a, /a/jdk.tar.gz", "/a/, /a/jdk.tar.gz", "/a/b.tar.gz, /a/b.tar.gz"})
  void downloadsFromAMirror(String source, String request) throws Exception {
    sandbox.environment.put("BALSA_JDK_SOURCE", mirror.url(source));
    assertInstalled(sandbox.find());
    assertThat(mirror.requests).containsExactly(request);
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdk.tar.gz", "."})
  void installsALocalFile(String source) throws Exception {
    Path file = Files.write(sandbox.home.resolve("jdk.tar.gz"), archive);
    sandbox.environment.put("BALSA_JDK_SOURCE", source);
    assertInstalled(sandbox.find());
    assertThat(mirror.requests).isEmpty();
    assertThat(file).exists();
  }

  @Test
  void verifiesALocalFile() throws Exception {
    Files.write(sandbox.home.resolve("other"), sandbox.archive("", "echo tampered"));
    sandbox.environment.put("BALSA_JDK_SOURCE", "other");
    assertFailed(sandbox.find(), "checksum of other is wrong");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sha256sum", "shasum"})
  void rejectsAWrongChecksum(String tool) throws Exception {
    sandbox.removeTool("sha256sum");
    sandbox.addTools(tool);
    byte[] other = {1};
    sandbox.pin("linux-x64", other, mirror.url("/jdk.tar.gz"));
    assertFailed(sandbox.find(), "expected: " + sha256(other), "actual:   " + sha256(archive));
  }

  @ParameterizedTest
  @CsvSource({"curl, /truncated", "wget, /truncated", "curl, /missing", "wget, /missing"})
  void reportsAFailedDownload(String downloader, String path) throws Exception {
    use(downloader);
    sandbox.environment.put("BALSA_JDK_SOURCE", mirror.url(path));
    assertFailed(sandbox.find(), "Cannot download " + mirror.url(path), "try again");
    assertThat(mirror.requests).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"curl", "wget"})
  void reportsAnUnreachableServer(String downloader) throws Exception {
    use(downloader);
    // Binding without listening keeps other processes from taking the port.
    try (Socket reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      String url = "http://127.0.0.1:" + reserved.getLocalPort() + "/jdk.tar.gz";
      sandbox.pin("linux-x64", archive, url);
      assertFailed(sandbox.find(), "Cannot download " + url, "network", "BALSA_JDK_SOURCE");
    }
  }

  @Test
  void reportsMissingTools() throws Exception {
    sandbox.removeTool("curl");
    assertFailed(sandbox.find(), "neither curl nor wget");
    sandbox.removeTool("sha256sum");
    sandbox.removeTool("shasum");
    assertFailed(sandbox.find(), "neither sha256sum nor shasum");
  }

  @Test
  void reportsAReadOnlyCacheBeforeDownloading() throws Exception {
    Path cache = Files.createDirectory(sandbox.home.resolve(".cache"));
    Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("r-xr-xr-x"));
    if (Files.isWritable(cache)) {
      // Root ignores permissions, but cannot create a directory below a regular file either.
      Files.createFile(cache.resolve("balsa"));
    }
    assertFailed(sandbox.find(), "Cannot write to " + jdks, "XDG_CACHE_HOME");
    assertThat(mirror.requests).isEmpty();
  }

  @Test
  void reportsAWriteFailureWhileUnpacking() throws Exception {
    // The file size limit stands in for a full disk: the archive fits, but its contents do not.
    Result result = sandbox.run("trap '' XFSZ; ulimit -f 20; " + FIND, "");
    assertFailed(result, "Cannot unpack the JDK into " + jdks, "disk space");
  }

  @Test
  void doesNotInstallAJdkThatCannotRun() throws Exception {
    pinLocalFile("linux-x64", sandbox.archive("", "echo missing library; exit 1"));
    assertFailed(sandbox.find(), "does not run", "missing library");
  }

  @Test
  void reportsIncompleteInstallation() throws Exception {
    assertInstalled(sandbox.find());
    Files.delete(jdks.resolve(NAME).resolve("bin/javac"));
    Result result = sandbox.find();
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err()).contains(jdks.resolve(NAME) + " is incomplete. Delete");
  }

  @Test
  void signalDuringDownloadLeavesNoFiles() throws Exception {
    Run run = startStalledDownload();
    assertThat(list(jdks)).hasSize(1);
    // SIGTERM instead of SIGINT, which the children of a background build ignore.
    List<ProcessHandle> children = run.process().descendants().toList();
    run.process().destroy();
    children.forEach(ProcessHandle::destroy);
    assertFailed(run.await(), "interrupted");
  }

  @Test
  void concurrentLaunchersShareOneInstallation() throws Exception {
    Run slow = startStalledDownload();
    assertThat(sandbox.find().out()).isEqualTo(jdks.resolve(NAME) + "\n");
    mirror.resume.countDown();
    assertInstalled(slow.await());
  }

  @Test
  void removesStaleWorkDirectories() throws Exception {
    Path leftover = jdks.resolve(".partial.abcdef");
    JdkSandbox.writeJdk(leftover, "true");
    Files.setLastModifiedTime(leftover, FileTime.fromMillis(0));
    assertInstalled(sandbox.find());
  }

  @ParameterizedTest
  @ValueSource(strings = {"y\n", "\n"})
  void promptsOnceOnATerminal(String typed) throws Exception {
    sandbox.environment.remove("BALSA_JDK_DOWNLOAD");
    Result result = sandbox.runOnTerminal(FIND + " && " + FIND, typed);
    assertThat(result.code()).as(result.out()).isZero();
    assertThat(result.out()).containsOnlyOnce(PROMPT).endsWith(jdks.resolve(NAME) + "\r\n");
    assertThat(list(jdks)).containsExactly(NAME);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n\n", "maybe\n", "\004"})
  void decliningPrintsTheInstallCommands(String typed) throws Exception {
    sandbox.environment.remove("BALSA_JDK_DOWNLOAD");
    Result result = sandbox.runOnTerminal(FIND, typed);
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.out())
        .containsOnlyOnce(PROMPT)
        .contains("sdk install java 99.0.1-tem", "brew install openjdk@99")
        .contains("conda install -c conda-forge openjdk=99");
    assertThat(mirror.requests).isEmpty();
    assertThat(list(sandbox.home)).isEmpty();
  }

  @Test
  void neverPromptsWithoutATerminal() throws Exception {
    sandbox.environment.remove("BALSA_JDK_DOWNLOAD");
    assertFailed(sandbox.run(FIND, "y\n"), "Balsa needs JDK 99", "set BALSA_JDK_DOWNLOAD=yes");
    assertThat(mirror.requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo y | { %s; cat; }", "{ %s; } 2>log; cat log; echo y"})
  void neverPromptsIfInputOrErrorsAreRedirected(String command) throws Exception {
    sandbox.environment.remove("BALSA_JDK_DOWNLOAD");
    assertThat(sandbox.runOnTerminal(command.formatted(FIND), "").out())
        .doesNotContain(PROMPT)
        .contains("set BALSA_JDK_DOWNLOAD=yes")
        .endsWith("\ny\r\n");
  }

  @ParameterizedTest
  @CsvSource({"no, No JDK was downloaded", "true, must be \"yes\" or \"no\""})
  void onlyYesAllowsTheDownload(String value, String message) throws Exception {
    sandbox.environment.put("BALSA_JDK_DOWNLOAD", value);
    Result result = sandbox.runOnTerminal(FIND, "");
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.out()).contains(message).doesNotContain(PROMPT);
    assertThat(mirror.requests).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "linux-x64, x64_linux", "linux-arm64, aarch64_linux",
    "linux-musl-x64, x64_alpine-linux", "linux-musl-arm64, aarch64_alpine-linux",
    "macos-x64, x64_mac", "macos-arm64, aarch64_mac"
  })
  void eachPlatformPinsItsArchiveOfOneRelease(String platform, String build) throws Exception {
    String pins = Files.readString(JdkSandbox.SCRIPTS.resolve("jdk-archives.txt"));
    String version = pins.replaceFirst("(?s).*\nversion (\\S+)\n.*", "$1");
    assertThat(pins)
        .containsPattern(
            "\n%s [0-9a-f]{64} https://\\S+/\\Qjdk-%s\\E/\\S+-jdk_%s_hotspot_\\Q%s.tar.gz\\E\n"
                .formatted(
                    platform, version.replace("+", "%2B"), build, version.replace('+', '_')));
  }

  private void use(String downloader) throws IOException {
    sandbox.removeTool("curl");
    sandbox.addTools(downloader);
  }

  private void pinLocalFile(String platform, byte[] bytes) throws IOException {
    sandbox.pin(platform, bytes, mirror.url("/missing/jdk.tar.gz"));
    Path file = Files.write(sandbox.home.resolve("jdk.tar.gz"), bytes);
    sandbox.environment.put("BALSA_JDK_SOURCE", file.toString());
  }

  private Run startStalledDownload() throws IOException, InterruptedException {
    sandbox.environment.put("BALSA_JDK_SOURCE", mirror.url("/stalled"));
    Run run = sandbox.start("exec \"$FIND_JDK\" 99", "");
    sandbox.environment.remove("BALSA_JDK_SOURCE");
    mirror.stalled.await();
    return run;
  }

  private void assertInstalled(Result result) throws IOException {
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out()).isEqualTo(jdks.resolve(NAME) + "\n");
    assertThat(list(jdks)).containsExactly(NAME);
    assertThat(list(jdks.resolve(NAME))).containsExactlyInAnyOrder("bin", "modules", "release");
  }

  private void assertFailed(Result result, String... messages) throws IOException {
    assertThat(result.err()).contains(messages).endsWith("More: docs/faq.md#which-java\n");
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.out()).isEmpty();
    assertThat(list(jdks)).isEmpty();
  }
}
