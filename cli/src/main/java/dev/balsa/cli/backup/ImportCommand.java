package dev.balsa.cli.backup;

import dev.balsa.cli.client.ClientTlsArguments;
import dev.balsa.cli.client.EndpointOptions;
import dev.balsa.cli.output.Confirmation;
import dev.balsa.cli.output.Failure;
import dev.balsa.core.Check;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.kv.StoreBuilder;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.log.backup.NewMember;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.server.ExitCode;
import dev.balsa.server.migration.EtcdImport;
import dev.balsa.server.migration.LiveImport;
import dev.balsa.server.migration.SourceCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a data directory from etcd's data. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Creates a member of a new cluster from etcd's data.",
      "Preserves keys, leases, users and roles. By default, the revision is "
          + "bumped and the history is compacted. Run it for each member, with the same data "
          + "and the same member list."
    },
    footer = {
      "",
      "Examples:",
      "  balsa import snap.db --data-dir new",
      "  balsa import --from 10.0.0.1:2379 --follow --data-dir new",
      "",
      "Exit codes: 5 corrupt file, 7 source cluster unreachable. See " + "docs/server/migration.md."
    })
public final class ImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "A file from 'etcdctl snapshot save'.")
  private @Nullable Path file;

  @Mixin private NewMemberArguments target;

  @Option(
      names = "--skip-hash-check",
      description =
          "Skip the SHA-256 check. Required if FILE is the member/snap/db file of a stopped etcd.")
  private boolean skipsDigest;

  @Option(
      names = "--from",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Client addresses of a running cluster to import from, instead of a file.")
  private List<String> endpoints = List.of();

  @Option(
      names = "--follow",
      description =
          "Replicate the source's writes until you type 'done', then compare HashKV values.")
  private boolean follows;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      description =
          "Instead, stop following after this many seconds without a write. Required without a terminal.")
  private @Nullable Integer idleSeconds;

  @Option(
      names = "--user",
      paramLabel = "NAME:PASSWORD",
      description = "User with the root role in the source cluster (default: ETCDCTL_USER).")
  private @Nullable String user = System.getenv("ETCDCTL_USER");

  @Mixin private ClientTlsArguments tls;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if ((file == null) == endpoints.isEmpty() || (follows && file != null)) {
      throw new IllegalArgumentException(
          "specify either a snapshot file or a cluster with --from; --follow requires " + "--from");
    }
    RestoreRequest request = target.request();
    if (request.keepsRevision() && file == null) {
      throw new IllegalArgumentException(
          "--revision-offset 0 requires the file of a stopped etcd; a running cluster can "
              + "still advance its revision");
    }
    if (file != null && StrictFiles.isDirectory(file)) {
      throw new IllegalArgumentException(
          "expected a file from 'etcdctl snapshot save', but " + file + " is a directory");
    }
    if (idleSeconds != null) {
      Check.range("--idle", idleSeconds, 1, 3600);
    } else if (follows && !Confirmation.isPossible()) {
      throw new IllegalArgumentException(
          "--follow requires --idle unless both its input and its output are a terminal. Choose a"
              + " time that is longer than any pause between your applications' writes");
    }
    NewMember member = target.member();
    EtcdImport.Result result = target.importStore(this::read, request);
    StoreView view = result.store().view();
    long sizeBytes = request.keepsRevision() ? view.sizeBytes() : view.liveBytes();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          new JsonWriter()
              .number("member", member.member())
              .number("keys", view.keyCount())
              .number("leases", view.leases().size())
              .number("revision", view.revision())
              .number("compactRevision", view.compactRevision())
              .number("startRevisionMin", target.startRevisionMin())
              .number("hashKV", result.hashKv())
              .number("sizeBytes", sizeBytes)
              .text("state", HexFormat.of().toHexDigits(view.stateHash()))
              .end());
    } else {
      out.printf(
          "Imported %s and %s at revision %s: HashKV %s, state %016x.%n",
          RestoreCommand.count(view.keyCount(), "key"),
          RestoreCommand.count(view.leases().size(), "lease"),
          view.revision(),
          result.hashKv(),
          view.stateHash());
      out.printf(
          "The data uses %s bytes of the store's quota (--quota-backend-bytes).%n", sizeBytes);
      out.println(target.next(member));
    }
    return ExitCode.DONE.number();
  }

  private EtcdImport.Result read(Path scratch, StoreBuilder store) throws IOException {
    if (file != null) {
      report("Reading a snapshot of " + Files.size(file) + " bytes.");
      return EtcdImport.read(file, !skipsDigest, store).finish();
    }
    try (SourceCluster source =
        new SourceCluster(
            EndpointOptions.addresses(endpoints, tls), tls.tls(), user, this::report)) {
      EtcdImport copy = LiveImport.fetch(source, scratch, store);
      return follows ? LiveImport.follow(source, copy, endOfWrites()) : copy.finish();
    } catch (ClientException failure) {
      String reason = failure.reason();
      throw failure.isTransient()
          ? new Failure(
              ExitCode.UNAVAILABLE,
              "Nothing was imported: the cluster is not responding ("
                  + reason
                  + "). Check --from and --cacert.")
          : new Failure(
              ExitCode.FAILED,
              "Nothing was imported: the cluster rejected the request ("
                  + reason
                  + "). If authentication is enabled, specify a root user with --user.");
    }
  }

  /** A pause between writes does not show that they have ended, so only the operator can tell. */
  private Predicate<Duration> endOfWrites() {
    if (idleSeconds != null) {
      long seconds = idleSeconds;
      return idle -> idle.toSeconds() >= seconds;
    }
    String prompt = "Stop all writers, because later writes are not copied. Then type 'done'.";
    CompletableFuture<Boolean> confirmed =
        CompletableFuture.supplyAsync(() -> Confirmation.await(prompt, "done"))
            .whenComplete((_, _) -> report("Waiting for a second without writes."));
    return _ -> {
      if (!confirmed.getNow(true)) {
        throw new Failure(ExitCode.FAILED, "Nothing was imported: the input ended before 'done'.");
      }
      return confirmed.isDone() && confirmed.join();
    };
  }

  private void report(String line) {
    spec.commandLine().getErr().println(line);
  }
}
