package dev.balsa.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.PrimitiveTypeTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import dev.balsa.testing.LintTest;
import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.Modifier;
import javax.lang.model.type.TypeKind;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the rules of docs/internals/style.md that need a syntax tree. It uses the parser of javac,
 * because that of Checkstyle takes minutes for these sources.
 */
@LintTest
final class SyntaxTest {
  private static final int METHOD_LINES_MAX = 70;

  @TempDir Path directory;

  @Test
  void sourcesFollowTheRules() throws IOException {
    List<Path> files =
        Checkout.files().stream()
            .filter(file -> file.endsWith(".java"))
            .map(Sources.root()::resolve)
            .toList();
    assertThat(files).contains(Sources.root().resolve("examples/Node.java"));
    assertThat(violations(files)).isEmpty();
  }

  @Test
  void reportsALongMethod() throws IOException {
    String source = "class A { A() {%s} }";
    assertThat(check("A.java", source.formatted("\n".repeat(METHOD_LINES_MAX - 1)))).isEmpty();
    assertThat(check("A.java", source.formatted("\n".repeat(METHOD_LINES_MAX))))
        .contains("A.java:1: This method has 71 lines");
  }

  @Test
  void reportsAPackageWithoutJavadoc() throws IOException {
    assertThat(check("package-info.java", "/** Text. */ @A package a;")).isEmpty();
    assertThat(check("package-info.java", "/* Text. */ @A package a;")).contains("Javadoc");
  }

  @Test
  void reportsAnImportThatOnlyACommentUses() throws IOException {
    assertThat(check("A.java", "import b.B; class A extends B {}")).isEmpty();
    assertThat(check("A.java", "import b.B; /** {@link B} */ class A {}")).contains("uses b.B");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{ try {} catch (Error e) {} }",
        "{ synchronized (this) {} }",
        "synchronized void a() {}",
        "volatile int a;",
        "double a;",
        "float a;",
        "Object a = 1.0;",
        "Object a = 1f;"
      })
  void reportsWhatDiffersInABrowser(String member) throws IOException {
    String source = "class A { " + member + " }";
    assertThat(check("src/main/java/dev/balsa/core/A.java", source)).contains("browser");
    assertThat(check("src/main/java/dev/balsa/playground/A.java", source)).contains("browser");
    assertThat(check("src/main/java/dev/balsa/node/A.java", source)).isEmpty();
  }

  private String check(String name, String source) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return String.join("\n", violations(List.of(Files.writeString(file, source))));
  }

  private static List<String> violations(List<Path> files) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var problems = new DiagnosticCollector<JavaFileObject>();
    List<String> violations = new ArrayList<>();
    try (var manager = compiler.getStandardFileManager(problems, null, UTF_8)) {
      var sources = manager.getJavaFileObjectsFromPaths(files);
      var task = (JavacTask) compiler.getTask(null, manager, problems, null, null, sources);
      for (CompilationUnitTree unit : task.parse()) {
        violations.addAll(new Rules(Trees.instance(task), unit).check());
      }
    }
    assertThat(problems.getDiagnostics()).isEmpty();
    return violations;
  }

  /** Applies the rules to one file. */
  private static final class Rules extends TreeScanner<Void, Void> {
    private final Trees trees;
    private final CompilationUnitTree unit;
    private final String file;
    private final boolean runsInBrowser;
    private final Set<String> identifiers = new HashSet<>();
    private final List<String> violations = new ArrayList<>();

    Rules(Trees trees, CompilationUnitTree unit) {
      this.trees = trees;
      this.unit = unit;
      this.file = unit.getSourceFile().getName();
      this.runsInBrowser = file.matches(".*src/main/java/dev/balsa/(core|playground)/.*");
    }

    List<String> check() {
      scan(unit, null);
      // An import for a comment suggests a dependency, or even a cycle, that the code does not
      // have.
      for (ImportTree each : unit.getImports()) {
        if (!each.isModule()
            && each.getQualifiedIdentifier() instanceof MemberSelectTree name
            && !name.getIdentifier().contentEquals("*")
            && !identifiers.contains(name.getIdentifier().toString())) {
          report(each, "No code uses " + name + ". In Javadoc, qualify the name or use @code.");
        }
      }
      if (file.endsWith("package-info.java")
          && trees.getDocComment(TreePath.getPath(unit, unit.getPackage())) == null) {
        report(unit.getPackage(), "Describe the package in a Javadoc comment.");
      }
      return violations;
    }

    @Override
    public Void scan(Tree tree, Void unused) {
      if (tree instanceof IdentifierTree identifier) {
        identifiers.add(identifier.getName().toString());
      } else if (tree instanceof MethodTree method && method.getBody() != null) {
        checkLength(method.getBody());
      } else if (tree != null && runsInBrowser && differsInBrowser(tree)) {
        report(tree, "This code runs in a browser, so avoid catch, threads and floating point.");
      }
      return super.scan(tree, null);
    }

    private void checkLength(BlockTree body) {
      long closingBrace = trees.getSourcePositions().getEndPosition(unit, body) - 1;
      long lines = unit.getLineMap().getLineNumber(closingBrace) - firstLine(body) + 1;
      if (lines > METHOD_LINES_MAX) {
        report(body, "This method has " + lines + " lines. The limit is " + METHOD_LINES_MAX + ".");
      }
    }

    /** TeaVM has no threads, throws other exceptions and prints other floating-point text. */
    private static boolean differsInBrowser(Tree tree) {
      return switch (tree.getKind()) {
        case CATCH, SYNCHRONIZED, DOUBLE_LITERAL, FLOAT_LITERAL -> true;
        case MODIFIERS ->
            !Collections.disjoint(
                ((ModifiersTree) tree).getFlags(),
                Set.of(Modifier.SYNCHRONIZED, Modifier.VOLATILE));
        case PRIMITIVE_TYPE ->
            Set.of(TypeKind.DOUBLE, TypeKind.FLOAT)
                .contains(((PrimitiveTypeTree) tree).getPrimitiveTypeKind());
        default -> false;
      };
    }

    private long firstLine(Tree tree) {
      return unit.getLineMap()
          .getLineNumber(trees.getSourcePositions().getStartPosition(unit, tree));
    }

    private void report(Tree tree, String message) {
      violations.add(file + ":" + firstLine(tree) + ": " + message);
    }
  }
}
