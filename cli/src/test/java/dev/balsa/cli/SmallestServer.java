package dev.balsa.cli;

import dev.balsa.faults.Launch;
import dev.balsa.faults.MemberCommand;
import dev.balsa.testing.Sources;

/** Runs {@code balsa etcd} with a server's JVM options and the smallest supported heap. */
public final class SmallestServer {
  /** Small enough for a workload to fill it, and large enough for the store to have tables. */
  private static final String QUOTA = "24MiB";

  private SmallestServer() {}

  /** Returns the command of a member. {@code -Dbalsa.faults.heap=1g} selects another heap size. */
  public static MemberCommand command() {
    Launch launch =
        Launch.java(
            Main.class,
            "@" + Sources.root().resolve("bin/server.options"),
            "-XX:TieredStopAtLevel=4",
            "-Xmx" + System.getProperty("balsa.faults.heap", "128m"));
    return MemberCommand.etcd(launch.with("etcd"), "--quota-backend-bytes=" + QUOTA);
  }
}
