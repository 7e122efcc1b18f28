package dev.balsa.lab;

import dev.balsa.Balsa;
import dev.balsa.BalsaStartException;
import dev.balsa.Cluster;
import dev.balsa.MemberSettings;
import dev.balsa.lab.mirror.ConsoleWording;
import dev.balsa.lab.mirror.FolderSettings;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.page.StandbyRecorder;
import dev.balsa.lab.process.PortOwner;
import dev.balsa.lab.process.ProcessRecord;
import dev.balsa.lab.process.ProcessRegistry;
import dev.balsa.lab.transcript.Assignment;
import dev.balsa.net.Security;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.config.ServiceSettings;
import dev.balsa.server.events.EventHub;
import dev.balsa.server.process.ExitCode;
import dev.balsa.server.process.MemberProcess;
import dev.balsa.server.text.CommandText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node of the lab in the foreground: a member, its client port, its readable files, its console
 * log, its demo client.
 */
public final class LabNode implements AutoCloseable {
  /** The one command on stdin: the nodes to be cut off from, none to mend all links. */
  private static final Pattern CUT = Pattern.compile("cut ([\\d,]*)");

  private static final long SHOWN_MILLIS = 2_000;
  private static final int ONE_STEP_SECONDS_MAX = 60;

  /** Held here, because a logger that is collected loses its level. */
  private static final Logger MEMBER_LINES = Logger.getLogger("dev.balsa.member");

  private final LabNodeArguments arguments;
  private final Layout layout;
  private final long node;
  private final List<AutoCloseable> open = new ArrayList<>();
  private @Nullable Balsa balsa;
  private CompletableFuture<@Nullable Void> termination = new CompletableFuture<>();
  private boolean closed;

  private LabNode(LabNodeArguments arguments, Layout layout) {
    this.arguments = arguments;
    this.layout = layout;
    this.node = arguments.node;
  }

  /**
   * Runs a node until it is interrupted or fails. Prints to stdout that it runs and, when
   * interrupted, that it stops; errors go to stderr.
   *
   * @return the exit code, if the node could not start or failed; Ctrl-C ends the process by itself
   *     with 130
   */
  public static int run(LabNodeArguments arguments) {
    // The console shows what an assignment asks for; the mirrors tell of leaders.
    MEMBER_LINES.setLevel(Level.WARNING);
    Layout layout;
    try {
      layout = checked(arguments);
    } catch (IllegalArgumentException wrong) {
      System.err.println(wrong.getMessage());
      return ExitCode.USAGE.number();
    }
    LabNode labNode = new LabNode(arguments, layout);
    Thread hook = new Thread(labNode::lastLine, "shutdown");
    try {
      Files.createDirectories(layout.hidden("."));
    } catch (IOException unusable) {
      return said("The folder cannot be used: " + unusable, ExitCode.USAGE);
    }
    try {
      labNode.start();
      Runtime.getRuntime().addShutdownHook(hook);
      labNode.sayHello();
      return labNode.await();
    } catch (BalsaStartException refused) {
      labNode.close();
      return labNode.explain(refused);
    } catch (IOException | UncheckedIOException failed) {
      labNode.close();
      return labNode.explain(failed.getMessage());
    } catch (InterruptedException interrupted) {
      labNode.close();
      return ExitCode.INTERRUPTED.number();
    }
  }

  private static Layout checked(LabNodeArguments arguments) {
    Path folder = arguments.chosenFolder();
    Layout layout =
        FolderSettings.read(folder).with(arguments.size, arguments.basePort).layout(folder);
    if (!layout.nodes().contains(arguments.node)) {
      throw new IllegalArgumentException(
          "There is no node "
              + arguments.node
              + ": this lab has nodes 1 to "
              + layout.size()
              + ". Usage: balsa node --node 1");
    }
    arguments.assignment();
    double pause = arguments.pauseSeconds;
    if (!(pause >= 0 && pause <= 600)) {
      throw new IllegalArgumentException(
          "--pause is " + pause + "; it must be from 0 to 600 seconds.");
    }
    Double step = arguments.oneStepSeconds;
    if (step != null && !(step >= 0 && step <= ONE_STEP_SECONDS_MAX)) {
      throw new IllegalArgumentException(
          "--one-step is " + step + "; it must be from 0 to " + ONE_STEP_SECONDS_MAX + " seconds.");
    }
    ConsoleWording.named(arguments.edition);
    return layout;
  }

  private void start() throws IOException {
    ConsoleWording wording = ConsoleWording.named(arguments.edition);
    Assignment assignment = arguments.assignment();
    NodeMirrors mirrors =
        new NodeMirrors(layout, node, wording, assignment, arguments.oneStepSeconds);
    // Closed from the last to the first: nothing is answered unseen, and nothing is said of leaders
    // while the member stops.
    open.add(mirrors);
    EventHub events = new EventHub(node, CommandText::summary);
    Cluster cluster = arguments.rejoin ? layout.cluster().rejoining() : layout.cluster();
    MemberProcess process =
        MemberProcess.start(
            cluster
                .directory(layout.store(node))
                .settings(
                    // A node that the lab stops plays one that died: its files stay as they were.
                    MemberSettings.STANDARD
                        .with(arguments.snapshots)
                        .with(MemberSettings.STANDARD.node().withHandOver(0)))
                .observing(mirrors),
            node,
            events,
            layout.client(node),
            ServerSettings.STANDARD.with(ServiceSettings.Events.UNGATED),
            new Security.LoopbackOnly());
    Balsa member = process.member();
    balsa = member;
    open.add(process);
    open.add(mirrors::quiet);
    new ProcessRegistry(layout.folder()).enter(node);
    open.add(() -> new ProcessRegistry(layout.folder()).leave(node));
    if (!arguments.withoutDemo) {
      long pauseMillis = Math.round(arguments.pauseSeconds * 1_000);
      open.add(
          DemoClient.start(
              member,
              pauseMillis,
              assignment.variable(),
              assignment.first(),
              assignment.second(),
              () -> written(mirrors, assignment.variable())));
    }
    termination = member.terminated();
    if (arguments.supervised) {
      Thread.ofPlatform().name("supervision").daemon().start(this::obey);
    } else {
      // Closed last, so that the recording has the final content of this node's files.
      open.addFirst(new StandbyRecorder(layout, node, assignment.variable()));
    }
  }

  /**
   * The demo client's write is applied here; the message for people waits until the files show it.
   */
  private void written(NodeMirrors mirrors, String variable) {
    try {
      mirrors.mirrors().flush(SHOWN_MILLIS);
      mirrors.console().done(variable);
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  private void sayHello() {
    System.out.println(
        "Node "
            + node
            + " of "
            + layout.size()
            + " runs at "
            + layout.address(node)
            + ", clients at "
            + layout.client(node).getPort()
            + ", folder "
            + layout.folder().toAbsolutePath().normalize()
            + ", pid "
            + ProcessHandle.current().pid());
    System.out.flush();
  }

  /** Waits until the node fails or is stopped from within. */
  private int await() throws InterruptedException {
    int exitCode = ExitCode.DONE.number();
    try {
      termination.get();
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause();
      if (cause instanceof BalsaStartException retired) {
        close();
        return explain(retired);
      }
      exitCode =
          said(
              "Node " + node + " has stopped: " + (cause == null ? failed : cause.getMessage()),
              ExitCode.stopped(cause == null ? failed : cause));
    }
    close();
    return exitCode;
  }

  private int explain(BalsaStartException refused) {
    String message = refused.getMessage();
    String text =
        switch (refused.kind()) {
          case DIRECTORY_LOCKED -> "Node " + node + " runs already" + runningPid() + ": " + message;
          case ADDRESS_BUSY -> PortOwner.sentence(layout.peerPort(node)) + " " + message;
          default -> message;
        };
    return said(text, ExitCode.of(refused.kind()));
  }

  private int explain(@Nullable String failure) {
    int port = layout.clientPort(node);
    return PortOwner.free(port)
        ? said("Node " + node + " cannot run: " + failure, ExitCode.FAILED)
        : said(
            PortOwner.sentence(port) + " Stop that program or choose another --base-port.",
            ExitCode.ADDRESS_BUSY);
  }

  private static int said(@Nullable String text, ExitCode exitCode) {
    System.err.println(text);
    return exitCode.number();
  }

  private String runningPid() {
    try {
      for (ProcessRecord record : new ProcessRegistry(layout.folder()).alive()) {
        if (record.node() == node) {
          return " (pid " + record.pid() + ")";
        }
      }
      return "";
    } catch (IOException unreadable) {
      return "";
    }
  }

  /**
   * Takes commands from the process that started this node, and stops when that process is gone.
   */
  private void obey() {
    try (BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII))) {
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        Matcher cut = CUT.matcher(line);
        if (cut.matches()) {
          cut(
              Stream.of(cut.group(1).split(",", -1))
                  .filter(number -> !number.isEmpty())
                  .map(Long::valueOf)
                  .collect(Collectors.toSet()));
        } else {
          System.err.println("unknown command on stdin: " + line);
        }
      }
    } catch (IOException gone) {
      System.err.println("Node " + node + " lost the process that started it.");
    }
    System.exit(ExitCode.DONE.number());
  }

  private void cut(Set<Long> members) {
    Balsa member = balsa;
    if (member != null) {
      member.transport().cutOff(members);
    }
  }

  private void lastLine() {
    // The main thread, which ends the program's output, waits for this lock in close().
    synchronized (this) {
      if (stop()) {
        System.out.println("Node " + node + " stops.");
      }
    }
    System.out.close();
    System.err.close();
  }

  /** Stops all parts in reverse order of their start. Idempotent. */
  @Override
  public void close() {
    stop();
  }

  /** As {@link #close}; answers whether there was something to stop. */
  private synchronized boolean stop() {
    if (closed) {
      return false;
    }
    closed = true;
    for (AutoCloseable part : open.reversed()) {
      try {
        part.close();
      } catch (Exception failed) {
        System.err.println("Node " + node + " while stopping: " + failed);
      }
    }
    return true;
  }
}
