package dev.balsa.cli.member;

import dev.balsa.Balsa;
import dev.balsa.BalsaStartException;
import dev.balsa.Cluster;
import dev.balsa.MemberSettings;
import dev.balsa.cli.client.Endpoints;
import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.net.NetLimits;
import dev.balsa.net.Security;
import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.node.RemovedException;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.events.EventHub;
import dev.balsa.server.limits.OpenFiles;
import dev.balsa.server.process.ExitCode;
import dev.balsa.server.process.MemberProcess;
import dev.balsa.server.text.CommandText;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Runs a {@link MemberProcess} as the command line says, and tells people about it. */
public final class MemberRun {
  /** Any stranger can make grpc-java warn with a stack trace, as often as it likes. */
  private static final Logger GRPC_TRANSPORT = Logger.getLogger("io.grpc.netty");

  static {
    GRPC_TRANSPORT.setLevel(Level.SEVERE);
  }

  private MemberRun() {}

  /** Runs until the process is told to end, or the member cannot go on. */
  static int run(MemberArguments arguments, PrintWriter out, PrintWriter err)
      throws InterruptedException {
    AtomicReference<MemberProcess> running = new AtomicReference<>(start(arguments));
    Thread shutdownHook =
        new Thread(
            () -> {
              if (running.get().stop()) {
                out.println("Member " + arguments.id + " stops.");
              }
              System.out.close();
              System.err.close();
            },
            "shutdownHook");
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    warn(arguments.cluster().network().security(), arguments.peerAddress(), err);
    warn(arguments.clientSecurity(), arguments.clientAddress(), err);
    while (true) {
      out.println(hello(running.get().member(), arguments));
      out.println(memory(running.get().member()));
      Systemd.ready(err);
      try {
        return await(running.get());
      } catch (BalsaStartException lost) {
        boolean neverJoined = running.get().member().status().lastIndex() == 0;
        if (!(arguments.rejoins() || (arguments.joins() && neverJoined))
            || lost.kind() != BalsaStartException.Kind.RETIRED) {
          throw lost;
        }
        if (arguments.rejoins()) {
          err.println(lost.getMessage());
          err.println("Member " + arguments.id + " begins anew, as --rejoin says.");
        } else {
          err.println("Number " + arguments.id + " was used before; joining as its replacement.");
        }
        running.set(start(arguments));
      }
    }
  }

  /** Starts both, or neither. */
  public static MemberProcess start(MemberArguments arguments) {
    MemberSettings memberSettings = arguments.memberSettings();
    NetLimits net = OpenFiles.fit(memberSettings.net(), OpenFiles.free());
    Cluster cluster = arguments.cluster().settings(memberSettings.with(net));
    Security security = arguments.clientSecurity();
    ServerSettings settings = arguments.serverSettings();
    List<InetSocketAddress> metrics = arguments.metricsAddresses();
    security.check(arguments.clientAddress(), "clients");
    // A witness knows no users, so it cannot tell who may see the keys in its log.
    EventHub events =
        new EventHub(arguments.id, arguments.witness ? command -> "" : CommandText::summary);
    MemberProcess process = null;
    InetSocketAddress address = arguments.clientAddress();
    try {
      process = MemberProcess.start(cluster, arguments.id, events, address, settings, security);
      for (InetSocketAddress each : metrics) {
        address = each;
        process.server().listenForMetrics(each);
      }
      return process;
    } catch (UncheckedIOException busy) {
      if (process != null) {
        process.close();
      }
      if (busy.getCause() instanceof CertificateFilesException) {
        throw busy;
      }
      throw new Failure(
          ExitCode.ADDRESS_BUSY,
          Faq.ADDRESS_BUSY,
          "Member "
              + arguments.id
              + " cannot listen for clients on "
              + Endpoints.text(address)
              + ": "
              + reason(busy)
              + ". Choose another address with "
              + (process == null ? "--client" : "--listen-metrics-urls")
              + ", or stop the process that has it.",
          busy);
    }
  }

  /** The message of the operating system. */
  public static String reason(Throwable thrown) {
    Throwable root = thrown;
    for (Throwable cause = thrown.getCause(); cause != null; cause = cause.getCause()) {
      root = cause;
    }
    return String.valueOf(root.getMessage());
  }

  private static String hello(Balsa balsa, MemberArguments arguments) {
    return "Member %s of cluster %s runs at %s, clients at %s, data in %s, pid %s"
        .formatted(
            arguments.id,
            balsa.clusterName(),
            balsa.self().address(),
            Endpoints.text(arguments.clientAddress()),
            arguments.directory().toAbsolutePath().normalize(),
            ProcessHandle.current().pid());
  }

  /** The memory that the member may use, so that operators know a quota before they reach it. */
  private static String memory(Balsa balsa) {
    return "Java may use %,d MiB, and the store %,d MiB of them; see BALSA_JAVA_OPTS, --quota-backend-bytes"
        .formatted(
            Runtime.getRuntime().maxMemory() >> 20,
            balsa.memberSettings().store().storeBytesMax() >> 20);
  }

  private static void warn(Security security, InetSocketAddress address, PrintWriter err) {
    if (security instanceof Security.UnsafePlaintext && !address.getAddress().isLoopbackAddress()) {
      err.println(
          "Warning: other machines can reach "
              + Endpoints.text(address)
              + " without authentication. Use it only inside a network you trust.");
    }
  }

  /** Waits until the member has stopped, and answers or throws what the process ends with. */
  public static int await(MemberProcess process) throws InterruptedException {
    try {
      process.await();
      return ExitCode.DONE.number();
    } catch (ExecutionException failed) {
      process.close();
      Throwable cause = failed.getCause();
      if (cause instanceof BalsaStartException retired) {
        throw retired;
      }
      if (cause instanceof RemovedException removed) {
        throw removed;
      }
      throw Failure.stopped(process.member().self().id(), cause == null ? failed : cause);
    }
  }
}
