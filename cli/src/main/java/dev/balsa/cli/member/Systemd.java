package dev.balsa.cli.member;

import java.io.IOException;
import java.io.PrintWriter;

/** Tells systemd that the member has opened its ports, if systemd has started it and waits. */
public final class Systemd {
  private Systemd() {}

  /**
   * Has the program of systemd say so, since Java cannot write to that kind of socket. It needs
   * {@code NotifyAccess=all} in the unit.
   */
  public static void ready(PrintWriter err) {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    try {
      new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
    } catch (IOException missing) {
      err.println("Warning: systemd is not told that this member runs: " + missing.getMessage());
    }
  }
}
