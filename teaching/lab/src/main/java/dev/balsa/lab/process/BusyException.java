package dev.balsa.lab.process;

/** Thrown if a lab cannot start. The message names the cause and a remedy. */
public final class BusyException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean portBusy;

  BusyException(String message, boolean portBusy) {
    super(message);
    this.portBusy = portBusy;
  }

  /** Returns true if a port is in use, and false if a node of the directory is running. */
  public boolean portBusy() {
    return portBusy;
  }
}
