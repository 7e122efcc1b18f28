package dev.balsa.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.log.statefiles.StateFiles;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ListMachine} that moves its commands to files, named {@code part-FIRST-ID}. A file has a
 * checksum and one command per line. The snapshot's stream has only the number of commands.
 */
public class FileMachine extends ListMachine implements FileBackedState {
  /** A command that reads all files before it is recorded. */
  public static final String SCAN = "scan";

  /** The number of commands in memory at which a snapshot is due. */
  public static final int SPILL_COMMANDS = 4;

  /** The number of commands in memory at which the applier must pause. */
  public static final int PAUSE_COMMANDS = 12;

  private static final AtomicLong IDS = new AtomicLong();

  /** The commands that were passed to {@link #prefetch}. */
  public final List<String> prefetched = new CopyOnWriteArrayList<>();

  /** The number of files above which the two oldest are merged. */
  public volatile int filesMax = 2;

  /** While this is set, the steps of a spill make no progress. */
  public volatile boolean delaysSpills;

  private final List<String> memory = new ArrayList<>();
  private @Nullable StateFiles opened;
  private @Nullable StateFiles files;
  private int spilled;

  @Override
  public synchronized Bytes apply(Entry entry) {
    int before = entry.payload().utf8().equals(SCAN) ? applied().size() : spilled + memory.size();
    memory.add(entry.payload().utf8());
    return Bytes.utf8(Integer.toString(before + 1));
  }

  @Override
  public synchronized List<String> applied() {
    List<String> all = new ArrayList<>();
    if (files != null) {
      for (String name : files.names()) {
        all.addAll(read(files, name));
      }
    }
    all.addAll(memory);
    return all;
  }

  /** Returns the number of commands that are not in files. */
  public synchronized int inMemory() {
    return memory.size();
  }

  /** Returns the files in use. */
  public synchronized StateFiles files() {
    return Objects.requireNonNull(files);
  }

  private static List<String> read(StateFiles from, String name) {
    ByteBuffer bytes = ByteBuffer.allocate((int) from.sizeBytes(name));
    from.read(name, 0, bytes);
    String text = new String(bytes.array(), Integer.BYTES, bytes.limit() - Integer.BYTES, UTF_8);
    if (bytes.getInt(0) != checksum(text)) {
      throw from.corrupt(name, "it does not match its checksum");
    }
    return text.lines().toList();
  }

  private static void write(NewFiles out, int first, List<String> commands) throws IOException {
    String text = String.join("\n", commands);
    try (OutputStream file = out.create("part-%08d-%d".formatted(first, IDS.incrementAndGet()))) {
      file.write(ByteBuffer.allocate(Integer.BYTES).putInt(checksum(text)).array());
      file.write(text.getBytes(UTF_8));
    }
  }

  private static int checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(UTF_8));
    return (int) crc.getValue();
  }

  @Override
  public synchronized @Nullable FrozenState freeze() {
    int count = spilled + memory.size();
    return out -> new DataOutputStream(out).writeInt(count);
  }

  @Override
  public synchronized void restore(InputStream snapshot) throws IOException {
    spilled = new DataInputStream(snapshot).readInt();
    files = opened;
    memory.clear();
  }

  @Override
  public FileBackedState fileBackedState() {
    return this;
  }

  @Override
  public void prefetch(Bytes command) {
    prefetched.add(command.utf8());
  }

  @Override
  public synchronized void open(StateFiles snapshotFiles) {
    opened = snapshotFiles;
  }

  @Override
  public synchronized void use(StateFiles newFiles, FileJob job) {
    files = newFiles;
    if (job instanceof Spill spill) {
      memory.subList(0, spill.commands().size()).clear();
      spilled += spill.commands().size();
    }
  }

  @Override
  public synchronized Need need() {
    if (memory.size() >= SPILL_COMMANDS) {
      return memory.size() >= PAUSE_COMMANDS ? Need.PAUSE : Need.SNAPSHOT;
    }
    return Need.NOTHING;
  }

  @Override
  public synchronized FileJob spill() {
    return new Spill(spilled, List.copyOf(memory), () -> delaysSpills);
  }

  @Override
  public synchronized @Nullable FileJob maintenance(List<FileJob> running) {
    boolean isDue = running.isEmpty() && files != null && files.names().size() > filesMax;
    return isDue ? new Merge(files()) : null;
  }

  private record Spill(int first, List<String> commands, BooleanSupplier isDelayed)
      implements FileJob {
    @Override
    public boolean step(NewFiles out) throws IOException {
      if (isDelayed.getAsBoolean()) {
        return true;
      }
      if (!commands.isEmpty()) {
        write(out, first, commands);
      }
      return false;
    }

    @Override
    public List<String> replaced() {
      return List.of();
    }

    @Override
    public long remainingBytes() {
      return commands.size();
    }
  }

  /** Reads one of the two oldest files in each step, and writes the result in a third. */
  private static final class Merge implements FileJob {
    private final StateFiles from;
    private final List<String> commands = new ArrayList<>();
    private int steps;

    private Merge(StateFiles from) {
      this.from = from;
    }

    @Override
    public boolean step(NewFiles out) throws IOException {
      if (steps == 2) {
        write(out, 0, commands);
        return false;
      }
      commands.addAll(read(from, replaced().get(steps++)));
      return true;
    }

    @Override
    public List<String> replaced() {
      return from.names().subList(0, 2);
    }

    @Override
    public long remainingBytes() {
      return 3L - steps;
    }
  }
}
