package dev.balsa.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static dev.balsa.architecture.Apis.avoid;
import static dev.balsa.architecture.Modules.MAIN;
import static dev.balsa.architecture.Modules.TESTS;
import static dev.balsa.architecture.Modules.in;
import static dev.balsa.architecture.Modules.inProduction;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import dev.balsa.testing.LintTest;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The rules of docs/internals/style.md that can be checked on compiled classes. */
@LintTest
final class ConventionsTest {

  @Test
  void typeNamesAreSpecific() {
    for (JavaClasses classes : List.of(MAIN, TESTS)) {
      noClasses()
          .should()
          .haveNameMatching(".*(Impl|Manager|Helper|Utils?)|.*[.$](Default|Abstract)([A-Z][^.$]*)?")
          .check(classes);
    }
  }

  @Test
  void aModelCallsEveryOperationOfEveryRecipe() {
    Set<String> called =
        TESTS.stream()
            .filter(type ->
                type.getName()
                    .matches(
                        ".*\\.((Hold|Data|State|Wait|Duration|Partition|Expiry)Seeds"
                            + "|StructureCalls|StructuresModel).*"))
            .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
            .map(access -> access.getTarget().getFullName())
            .collect(toSet());
    assertThat(
            MAIN.getPackage("dev.balsa.recipes").getClasses().stream()
                .filter(JavaClass::isInterface)
                .flatMap(type -> type.getMethods().stream())
                // Applications implement the first two, and the last always throws.
                .filter(method -> !method.getName().matches("lead|run|newCondition"))
                .map(JavaMethod::getFullName))
        .isSubsetOf(called);
  }

  @Test
  void everyPackageIsNullMarked() {
    assertThat(MAIN.stream().map(JavaClass::getPackage).distinct())
        .filteredOn(each -> !each.isAnnotatedWith(NullMarked.class))
        .isEmpty();
  }

  @Test
  void onlyListedClassesWriteFiles() {
    String withCrashPoints =
        "FileDisk|DataDirectory|Directory(Archive|Conversion|Lock)|StagedDirectory|LogBackup";
    // Logs, temporary files, and files that can be generated again.
    String notDurable =
        "AsyncOutputStream|AuditFile|ServerLog|LiveImport|HttpPort|InstanceConfiguration"
            + "|DoctorCommand|TrainingRun|CheckFaultsCommand|SalvageReport"
            + "|PageCommand|CertCommand|SelfSignedCa|TlsFlags";
    classes()
        .that(inProduction("engine", "protocol", "library", "server", "cli"))
        .and()
        .haveNameNotMatching(".*\\.(" + withCrashPoints + "|" + notDurable + ")(\\$.*)?")
        .should(
            avoid(
                "durable files need crash points; use Disk, or test the class with CrashPoints",
                "java.nio.file.Files#(write|create|copy|move|delete).*",
                "java.nio.file.Files#new(OutputStream|BufferedWriter|ByteChannel)",
                "java.nio.channels.FileChannel#(write|truncate|force|map|transferFrom)",
                "java.io.(FileOutputStream|FileWriter|RandomAccessFile)"))
        .check(MAIN);
  }

  @Test
  void anUnreadableFileIsNotTakenForAMissingOne() {
    // These look for programs, recordings and histories. AuditFile opens its file in either case.
    String withoutData = "(Doctor|Page|CheckFaults|CheckHistory)Command|AuditFile";
    classes()
        .that(inProduction("engine", "protocol", "library", "server", "cli"))
        .and()
        .haveNameNotMatching(".*\\.(" + withoutData + ")(\\$.*)?")
        .should(
            avoid(
                "they hide I/O errors, such as denied access; use StrictFiles",
                "java.nio.file.Files#(exists|notExists|is(Directory|RegularFile|SymbolicLink))",
                "java.nio.file.Files#is(Readable|Writable|Executable)",
                "java.io.File#(exists|is(Directory|File)|can.*|list.*|length|lastModified)",
                "java.io.File#(delete|mkdirs?|renameTo)",
                "java.io.FileNotFoundException"))
        .check(MAIN);
  }

  @Test
  void membersEncodeCommandsAtAnExplicitLevel() {
    noClasses()
        .that(inProduction("engine", "protocol", "library", "server").or(in("library/testkit")))
        .and()
        .doNotHaveFullyQualifiedName("dev.balsa.kv.Commands")
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "encodes a command without the level in force",
                (JavaMethodCall call) ->
                    call.getTarget()
                        .getFullName()
                        .startsWith("dev.balsa.kv.Commands.encode(dev.balsa.kv.requests")))
        .check(MAIN);
  }

  @Test
  void embeddedCodeLeavesTheProcessAsItFoundIt() {
    classes()
        .that(inProduction("engine", "library", "server"))
        .and()
        // It owns its process.
        .doNotHaveFullyQualifiedName("dev.balsa.server.Server")
        .and()
        // It overrides these methods, and passes on only the application's own calls.
        .doNotHaveFullyQualifiedName("dev.balsa.internal.threads.ApplicationFuture")
        .should(
            avoid(
                "the JDK would keep the application's class loader; use Daemons",
                ".*Future#(orTimeout|completeOnTimeout|delayedExecutor)",
                "java.lang.Runtime#addShutdownHook"))
        .check(MAIN);
  }

  @Test
  void aMemberNeverBlocksOnALogger() {
    classes()
        .that(inProduction("engine", "library/balsa", "server"))
        .and()
        // JulRecords creates the tasks that the thread of AsyncLogger runs.
        .haveNameNotMatching(".*\\.(AsyncLogger|JulRecords)(\\$.*)?")
        .and()
        // Its shutdown hook flushes the console after the member has stopped.
        .doNotHaveFullyQualifiedName("dev.balsa.server.Server")
        .should(
            avoid(
                "a console can block; use AsyncLogger",
                "java.lang.System#(getLogger|out|err)",
                "java.util.logging..*",
                ".*#(printStackTrace|getUncaughtExceptionHandler)"))
        .check(MAIN);
  }
}
