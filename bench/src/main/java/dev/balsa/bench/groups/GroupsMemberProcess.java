package dev.balsa.bench.groups;

import dev.balsa.bench.framework.MemberConfig;
import dev.balsa.faults.MemberCommand;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Runs one {@link GroupsMember} as a process. It prints a line when all its groups have leaders,
 * then reads a number of seconds, and prints its {@link Idle} measurement for that time. It exits
 * when its input is closed.
 */
public final class GroupsMemberProcess {
  private GroupsMemberProcess() {}

  static MemberCommand command(int groups, int logThreads) {
    return (process, member, members) -> {
      List<String> command =
          new ArrayList<>(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:+UseSerialGC",
                  "-Xmx512m",
                  "--enable-native-access=ALL-UNNAMED",
                  "--sun-misc-unsafe-memory-access=deny",
                  "-cp",
                  System.getProperty("java.class.path"),
                  GroupsMemberProcess.class.getName(),
                  Long.toString(member.id()),
                  Integer.toString(groups),
                  Integer.toString(logThreads),
                  member.dataDirectory().toString()));
      members.forEach(each -> command.add(Integer.toString(each.peerPort())));
      process.command(command).redirectOutput(ProcessBuilder.Redirect.PIPE);
    };
  }

  /** Runs the member with the arguments of {@link #command}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    int groups = Integer.parseInt(args[1]);
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    List<InetSocketAddress> addresses =
        Arrays.stream(args)
            .skip(4)
            .map(port -> new InetSocketAddress(loopback, Integer.parseInt(port)))
            .toList();
    MemberConfig config = new MemberConfig(Long.parseLong(args[0]), addresses, Path.of(args[3]));
    try (GroupsMember member = GroupsMember.start(config, groups, Integer.parseInt(args[2]))) {
      for (int group = 0; group < groups; group++) {
        member.addGroup();
      }
      while (!member.hasLeaders()) {
        Thread.sleep(20);
      }
      IO.println("ready");
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        IO.println(Idle.measure(Integer.parseInt(line), List.of(member)).format());
      }
    }
  }
}
