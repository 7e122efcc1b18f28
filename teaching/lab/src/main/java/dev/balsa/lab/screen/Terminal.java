package dev.balsa.lab.screen;

import dev.balsa.server.ShutdownHooks;
import java.io.Console;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A full-screen terminal with unbuffered key input. Not thread-safe, except for {@link #close}. */
public final class Terminal implements AutoCloseable {
  /*
   * The stty command sets the mode and reports the size, so no native code is needed. Reads time
   * out after 100 ms, which sets the frame rate. A shutdown hook restores the terminal on any exit
   * except kill -9. Ctrl-Z is read as a key, so that the process can restore the terminal before it
   * is suspended and set it up again when it resumes.
   */

  private static final File DEVICE = new File("/dev/tty");
  private static final String ENTER = "\u001b[?1049h\u001b[?25l";
  private static final String LEAVE = "\u001b[?25h\u001b[?1049l";
  private static final String HOME = "\u001b[H";
  private static final String INVERSE = "\u001b[7m";
  private static final String PLAIN = "\u001b[0m";
  private static final long SIZE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STTY_SECONDS = 5;
  private static final char CTRL_Z = 0x1a;

  private final String saved;
  private final InputStream in;
  private final OutputStream out;
  private final Thread hook = new Thread(this::restore, "restore terminal");
  private final boolean isColored = System.getenv().getOrDefault("NO_COLOR", "").isEmpty();
  private boolean restored;
  private List<String> drawn = List.of();
  private int rows = ClusterScreen.ROWS_MIN;
  private int columns = ClusterScreen.COLUMNS_MIN;
  private long sizeKnownNanos;

  private Terminal(String saved, InputStream in, OutputStream out) {
    this.saved = saved;
    this.in = in;
    this.out = out;
  }

  /** Returns whether this process is attached to an interactive terminal that supports drawing. */
  public static boolean present() {
    String kind = System.getenv("TERM");
    boolean canDraw = kind != null && !kind.isEmpty() && !kind.equals("dumb");
    return canDraw && isTerminal(System.console()) && DEVICE.canRead();
  }

  /** In Java 25, the console is null if there is no terminal. */
  private static boolean isTerminal(@Nullable Console console) {
    return console != null && console.isTerminal();
  }

  /**
   * Switches the terminal to full-screen mode.
   *
   * @throws IOException if there is no terminal
   */
  public static Terminal open() throws IOException {
    String saved = stty("-g").strip();
    Terminal terminal =
        new Terminal(saved, new FileInputStream(DEVICE), new FileOutputStream(DEVICE));
    Runtime.getRuntime().addShutdownHook(terminal.hook);
    terminal.enter();
    terminal.measure();
    return terminal;
  }

  private void enter() throws IOException {
    stty("-icanon", "-echo", "min", "0", "time", "1", "susp", "undef");
    write(ENTER);
    drawn = List.of();
  }

  /**
   * Restores the terminal and suspends the job, as Ctrl-Z normally does, until the shell resumes
   * it.
   */
  private void suspend() throws IOException {
    write(LEAVE);
    stty(saved);
    // Process ID 0 signals the whole process group.
    run("sh", "-c", "kill -TSTP 0");
    enter();
  }

  /**
   * Returns the next key, or 0 if none is pressed within about 100 ms. Escape sequences, such as
   * arrow keys, also return 0.
   */
  public char key() throws IOException {
    measure();
    int first = in.read();
    if (first < 0) {
      return 0;
    }
    if (first == '\u001b') {
      while (in.available() > 0) {
        in.read();
      }
      return 0;
    }
    if (first == CTRL_Z) {
      suspend();
      return 0;
    }
    return (char) first;
  }

  /**
   * Draws a full screen with the first and last lines highlighted. Writes nothing if the screen is
   * unchanged.
   */
  public void show(ClusterScreen areas) throws IOException {
    show(TooSmallNotice.orElse(areas, columns, rows, isColored));
  }

  private void show(List<String> lines) throws IOException {
    if (lines.equals(drawn)) {
      return;
    }
    StringBuilder text = new StringBuilder(HOME);
    for (int i = 0; i < lines.size(); i++) {
      boolean edge = i == 0 || i == lines.size() - 1;
      text.append(i == 0 ? "" : "\r\n");
      text.append(edge ? INVERSE : "").append(lines.get(i)).append(edge ? PLAIN : "");
    }
    write(text.toString());
    drawn = List.copyOf(lines);
  }

  private void measure() throws IOException {
    long now = System.nanoTime();
    if (sizeKnownNanos != 0 && now - sizeKnownNanos < SIZE_NANOS) {
      return;
    }
    sizeKnownNanos = now;
    List<String> size = List.of(stty("size").strip().split(" ", -1));
    if (size.size() == 2 && size.stream().allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
      int newRows = Integer.parseInt(size.get(0));
      int newColumns = Integer.parseInt(size.get(1));
      if (newRows != rows || newColumns != columns) {
        rows = newRows;
        columns = newColumns;
        drawn = List.of();
        write("\u001b[2J");
      }
    }
  }

  private void write(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  private static String stty(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("stty"));
    command.addAll(List.of(arguments));
    return run(command.toArray(String[]::new));
  }

  private static String run(String... command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectInput(DEVICE)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (!process.waitFor(STTY_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IOException(String.join(" ", command) + " failed; is this a terminal?");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
    return output;
  }

  private synchronized void restore() {
    if (restored) {
      return;
    }
    restored = true;
    try {
      write(LEAVE);
      stty(saved);
    } catch (IOException lost) {
      System.err.println("Could not restore the terminal settings; run: stty sane");
    }
  }

  /** Restores the terminal. Idempotent. */
  @Override
  public void close() {
    restore();
    ShutdownHooks.remove(hook);
  }
}
