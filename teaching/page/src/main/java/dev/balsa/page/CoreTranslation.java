package dev.balsa.page;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.teavm.backend.javascript.JSModuleType;
import org.teavm.diagnostics.DefaultProblemTextConsumer;
import org.teavm.diagnostics.Problem;
import org.teavm.tooling.EmptyTeaVMToolLog;
import org.teavm.tooling.TeaVMTargetType;
import org.teavm.tooling.TeaVMTool;
import org.teavm.tooling.TeaVMToolException;
import org.teavm.vm.TeaVMOptimizationLevel;

/** Translates the core, the playground and {@link BrowserWorld} to a JavaScript module. */
final class CoreTranslation {
  private static final String FILE = "core.js";

  /**
   * Hides the class files of the running JDK, which may be too new for TeaVM to read. TeaVM has its
   * own class library, but looks in the JDK for what that lacks.
   */
  private static final class WithoutJdkClassFiles extends ClassLoader {
    WithoutJdkClassFiles() {
      super(CoreTranslation.class.getClassLoader());
    }

    @Override
    public @Nullable URL getResource(String name) {
      URL url = super.getResource(name);
      return url != null && url.getProtocol().equals("jrt") ? null : url;
    }
  }

  private CoreTranslation() {}

  /**
   * Returns the text of the module. This takes about 15 s.
   *
   * @param weakened the jar from {@link WeakenedCore}, whose classes take precedence
   * @param classPath the class path of this JVM
   * @param directory receives TeaVM's output
   */
  static String translate(Path weakened, String classPath, Path directory) throws IOException {
    List<File> entries = new ArrayList<>(List.of(weakened.toFile()));
    Stream.of(classPath.split(Pattern.quote(File.pathSeparator)))
        .map(File::new)
        .forEach(entries::add);
    TeaVMTool tool = new TeaVMTool();
    tool.setTargetType(TeaVMTargetType.JAVASCRIPT);
    tool.setMainClass(BrowserWorld.class.getName());
    tool.setTargetDirectory(directory.toFile());
    tool.setTargetFileName(FILE);
    tool.setJsModuleType(JSModuleType.ES2015);
    tool.setOptimizationLevel(TeaVMOptimizationLevel.ADVANCED);
    tool.setObfuscated(true);
    tool.setClassLoader(new WithoutJdkClassFiles());
    tool.setClassPath(entries);
    tool.setLog(new EmptyTeaVMToolLog());
    try {
      tool.generate();
    } catch (TeaVMToolException failed) {
      throw new IOException("TeaVM failed", failed);
    }
    List<String> problems =
        tool.getProblemProvider().getProblems().stream().map(CoreTranslation::text).toList();
    if (!problems.isEmpty()) {
      throw new IOException("TeaVM cannot translate: " + String.join("\n", problems));
    }
    return Files.readString(directory.resolve(FILE));
  }

  private static String text(Problem problem) {
    DefaultProblemTextConsumer text = new DefaultProblemTextConsumer();
    problem.render(text);
    return text.getText() + " at " + problem.getLocation();
  }
}
