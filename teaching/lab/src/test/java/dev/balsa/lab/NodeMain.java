package dev.balsa.lab;

import dev.balsa.internal.member.MemberSettings;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.server.config.ServerSettings;
import java.util.Arrays;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs one node in a separate process. Supports only the server flags that the lab scripts use. */
final class NodeMain {
  @Mixin private LabNodeArguments arguments = new LabNodeArguments();

  @Option(names = "--snapshot-every")
  private long everyBytes = SnapshotLimits.DEFAULT.everyBytes();

  @Option(names = "--snapshot-kept")
  private long keptBytes = SnapshotLimits.DEFAULT.keptBytes();

  private NodeMain() {}

  public static void main(String[] words) {
    NodeMain main = new NodeMain();
    new CommandLine(main)
        .registerConverter(long.class, NodeMain::number)
        .parseArgs(Arrays.copyOfRange(words, 1, words.length));
    SnapshotLimits snapshots = SnapshotLimits.DEFAULT.withLog(main.everyBytes, main.keptBytes);
    System.exit(
        LabNode.run(
            main.arguments, MemberSettings.DEFAULT.with(snapshots), ServerSettings.DEFAULT));
  }

  private static long number(String text) {
    return Long.parseLong(text.replace("KiB", "")) << (text.endsWith("KiB") ? 10 : 0);
  }
}
