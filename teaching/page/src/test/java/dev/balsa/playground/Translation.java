package dev.balsa.playground;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.teavm.backend.javascript.JSModuleType;
import org.teavm.diagnostics.DefaultProblemTextConsumer;
import org.teavm.diagnostics.Problem;
import org.teavm.tooling.EmptyTeaVMToolLog;
import org.teavm.tooling.TeaVMTargetType;
import org.teavm.tooling.TeaVMTool;
import org.teavm.tooling.TeaVMToolException;

/** Translates the playground to JavaScript and WebAssembly. */
final class Translation {
  private static final String RUNTIME = "org/teavm/backend/wasm/wasm-gc-module-runtime.js";

  private Translation() {}

  /** Returns a script file that runs {@link Digests} with a JavaScript array of arguments. */
  static Path toJavaScript(Path directory, String arguments) throws IOException {
    translate(TeaVMTargetType.JAVASCRIPT, directory, "world.mjs");
    return Files.writeString(
        directory.resolve("javascript.mjs"),
        """
        import { main } from "./world.mjs";
        main(%s);
        """
            .formatted(arguments));
  }

  /** Returns the text of a self-contained script that runs {@link Digests} in WebAssembly. */
  static String toWebAssembly(Path directory, String arguments) throws IOException {
    translate(TeaVMTargetType.WEBASSEMBLY_GC, directory, "world.wasm");
    try (InputStream runtime = Translation.class.getClassLoader().getResourceAsStream(RUNTIME)) {
      assertThat(runtime).as(RUNTIME).isNotNull();
      return """
      const { load } = await import("data:text/javascript;base64,%s");
      const world = await load(Uint8Array.from(atob("%s"), c => c.charCodeAt(0)));
      world.exports.main(%s);
      """
          .formatted(
              Base64.getEncoder().encodeToString(runtime.readAllBytes()),
              Base64.getEncoder()
                  .encodeToString(Files.readAllBytes(directory.resolve("world.wasm"))),
              arguments);
    }
  }

  private static void translate(TeaVMTargetType target, Path directory, String file) {
    TeaVMTool tool = new TeaVMTool();
    tool.setTargetType(target);
    tool.setMainClass(Digests.class.getName());
    tool.setTargetDirectory(directory.toFile());
    tool.setTargetFileName(file);
    tool.setJsModuleType(JSModuleType.ES2015);
    tool.setObfuscated(true);
    tool.setClassLoader(Translation.class.getClassLoader());
    tool.setClassPath(classPath());
    tool.setLog(new EmptyTeaVMToolLog());
    try {
      tool.generate();
    } catch (TeaVMToolException failed) {
      throw new AssertionError("TeaVM failed", failed);
    }
    List<String> problems =
        tool.getProblemProvider().getProblems().stream().map(Translation::text).toList();
    assertThat(problems).as("TeaVM problems").isEmpty();
    assertThat(directory.resolve(file)).isNotEmptyFile();
  }

  /** Surefire may hide the real class path in a jar's manifest, and then reports it here. */
  private static List<File> classPath() {
    String path =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    return Stream.of(path.split(Pattern.quote(File.pathSeparator))).map(File::new).toList();
  }

  private static String text(Problem problem) {
    DefaultProblemTextConsumer text = new DefaultProblemTextConsumer();
    problem.render(text);
    return text.getText() + " at " + problem.getLocation();
  }
}
