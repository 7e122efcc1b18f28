package dev.balsa.log.faults;

import dev.balsa.core.Bytes;
import dev.balsa.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * An in-memory disk that tracks durability, reports every operation, and can be copied at any point
 * to simulate a process kill or a power failure.
 */
public final class MemoryDisk implements Disk {
  private static final int SECTOR_BYTES = 512;

  /** Observes each operation before it is performed. */
  public interface Listener {
    /** Called before an operation. Throwing makes the operation fail. */
    void before(Operation operation) throws IOException;
  }

  private record Unsynced(int position, Bytes bytes) {}

  private record Renaming(String from, String to, int file) {}

  /** The bytes of a file. Grows geometrically, so that a write does not copy the whole file. */
  private static final class Content {
    private byte[] array;
    private int length;

    private Content(byte[] array) {
      this.array = array;
      this.length = array.length;
    }

    private Content copy() {
      return new Content(Arrays.copyOf(array, length));
    }

    private void write(int position, Bytes bytes) {
      length = Math.max(length, position + bytes.length());
      if (length > array.length) {
        array = Arrays.copyOf(array, Math.max(length, 2 * array.length));
      }
      System.arraycopy(bytes.sharedArray(), bytes.sharedOffset(), array, position, bytes.length());
    }
  }

  private static final class Inode {
    private Content cached = new Content(new byte[0]);
    private Content durable = cached;
    private final List<Unsynced> unsynced = new ArrayList<>();

    /** Makes the array both the cached and the durable content. It is never written to. */
    private void replace(byte[] bytes) {
      cached = new Content(bytes);
      durable = cached;
      unsynced.clear();
    }

    private Inode copy() {
      Inode copy = new Inode();
      copy.cached = cached.copy();
      copy.durable = durable.copy();
      copy.unsynced.addAll(unsynced);
      return copy;
    }

    private void write(int position, Bytes bytes) {
      if (cached == durable) {
        cached = cached.copy();
        durable = durable.copy();
      }
      cached.write(position, bytes);
      unsynced.add(new Unsynced(position, bytes));
    }

    private void sync() {
      for (Unsynced write : unsynced) {
        durable.write(write.position(), write.bytes());
      }
      unsynced.clear();
    }

    private Inode cut(CrashOutcome fate) {
      Content content = durable.copy();
      for (int i = 0; i < unsynced.size(); i++) {
        Unsynced write = unsynced.get(i);
        int first = write.position() / SECTOR_BYTES;
        int last = (write.position() + write.bytes().length() - 1) / SECTOR_BYTES;
        for (int sector = first; sector <= last && write.bytes().length() > 0; sector++) {
          if (fate.keeps(i, sector - first, last - first + 1)) {
            int from = Math.max(write.position(), sector * SECTOR_BYTES);
            int to =
                Math.min(write.position() + write.bytes().length(), (sector + 1) * SECTOR_BYTES);
            content.write(
                from, write.bytes().slice(from - write.position(), to - write.position()));
          }
        }
      }
      Inode left = new Inode();
      left.cached = content;
      left.durable = content;
      return left;
    }
  }

  private final Map<Integer, Inode> inodes = new HashMap<>();
  private final TreeMap<String, Integer> names = new TreeMap<>();
  private final TreeMap<String, Integer> durableNames = new TreeMap<>();
  private final List<Renaming> changes = new ArrayList<>();
  private int nextInode = 1;
  private Listener listener = operation -> {};

  /** Sets the listener. Copies of this disk do not inherit it. */
  public void listen(Listener newListener) {
    listener = newListener;
  }

  /**
   * Returns the disk as it is after a process kill: unsynced data is visible but still not durable.
   */
  public MemoryDisk copy() {
    MemoryDisk copy = new MemoryDisk();
    copyInodes(copy, Inode::copy);
    copy.names.putAll(names);
    copy.durableNames.putAll(durableNames);
    copy.changes.addAll(changes);
    copy.nextInode = nextInode;
    return copy;
  }

  /** Returns the disk as it is after a power failure. */
  public MemoryDisk afterPowerFailure(CrashOutcome fate) {
    MemoryDisk left = new MemoryDisk();
    copyInodes(left, inode -> inode.cut(fate));
    left.names.putAll(durableNames);
    int kept = fate.namesKept(changes.size());
    for (Renaming change : changes.subList(0, kept)) {
      apply(left.names, change);
    }
    left.durableNames.putAll(left.names);
    left.nextInode = nextInode;
    return left;
  }

  /** Replays an operation of another disk, limiting a write to the given number of bytes. */
  public void redo(Operation operation, int bytesOfWrite) throws IOException {
    switch (operation) {
      case Operation.Create create -> doCreate(create.name());
      case Operation.Write write -> {
        if (bytesOfWrite > 0) {
          Bytes bytes = write.bytes().slice(0, bytesOfWrite);
          inode(write.file()).write((int) write.position(), bytes);
        }
      }
      case Operation.Sync sync -> inode(sync.file()).sync();
      case Operation.Rename rename -> rename(rename.from(), rename.to());
      case Operation.Delete delete -> delete(delete.name());
      case Operation.SyncNames syncNames -> sync();
      default -> {}
    }
  }

  /** Replays an operation of another disk. */
  public void redo(Operation operation) throws IOException {
    redo(operation, operation instanceof Operation.Write write ? write.bytes().length() : 0);
  }

  /**
   * Simulates a failed sync: the pages stay readable and are marked clean, but never reach the
   * disk.
   */
  public void forgetUnsynced(int file) {
    inode(file).unsynced.clear();
  }

  /** Returns a file's backing array. Modifications are durable and bypass the listener. */
  public byte[] bytes(String name) {
    Inode inode = inode(names.get(name));
    if (inode.cached != inode.durable || inode.cached.length != inode.cached.array.length) {
      inode.replace(inode.cached.copy().array);
    }
    return inode.cached.array;
  }

  /** Durably truncates or extends a file. */
  public void resize(String name, int bytes) {
    inode(names.get(name)).replace(Arrays.copyOf(bytes(name), bytes));
  }

  /** Durably stores a file with the given contents. */
  public void put(String name, byte[] bytes) {
    Inode inode = new Inode();
    inode.replace(bytes.clone());
    inodes.put(nextInode, inode);
    names.put(name, nextInode);
    durableNames.put(name, nextInode);
    nextInode++;
  }

  @Override
  public List<String> list() throws IOException {
    listener.before(new Operation.ListNames());
    return List.copyOf(names.keySet());
  }

  @Override
  public Disk.File create(String name) throws IOException {
    listener.before(new Operation.Create(nextInode, name));
    int id = doCreate(name);
    return new OpenFile(id, inode(id), true);
  }

  @Override
  public Disk.File open(String name) throws IOException {
    return open(name, false);
  }

  @Override
  public Disk.File openForWriting(String name) throws IOException {
    return open(name, true);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    listener.before(new Operation.Rename(from, to));
    change(new Renaming(from, to, id(from)));
  }

  @Override
  public void delete(String name) throws IOException {
    listener.before(new Operation.Delete(name));
    change(new Renaming(name, "", id(name)));
  }

  @Override
  public void sync() throws IOException {
    listener.before(new Operation.SyncNames());
    durableNames.clear();
    durableNames.putAll(names);
    changes.clear();
  }

  /** Copies only the files that have a name or may regain one after a crash. */
  private void copyInodes(MemoryDisk copy, UnaryOperator<Inode> how) {
    Set<Integer> named = new HashSet<>(names.values());
    named.addAll(durableNames.values());
    changes.forEach(change -> named.add(change.file()));
    named.forEach(id -> copy.inodes.put(id, how.apply(inode(id))));
  }

  private Disk.File open(String name, boolean writable) throws IOException {
    listener.before(new Operation.Open(name));
    int id = id(name);
    return new OpenFile(id, inode(id), writable);
  }

  private int doCreate(String name) throws IOException {
    if (names.containsKey(name)) {
      throw new FileAlreadyExistsException(name);
    }
    int id = nextInode++;
    inodes.put(id, new Inode());
    change(new Renaming("", name, id));
    return id;
  }

  private void change(Renaming change) {
    changes.add(change);
    apply(names, change);
  }

  private static void apply(Map<String, Integer> names, Renaming change) {
    names.remove(change.from());
    if (!change.to().isEmpty()) {
      names.put(change.to(), change.file());
    }
  }

  private int id(String name) throws NoSuchFileException {
    Integer id = names.get(name);
    if (id == null) {
      throw new NoSuchFileException(name);
    }
    return id;
  }

  private Inode inode(int id) {
    return inodes.get(id);
  }

  private final class OpenFile implements Disk.File {
    private final int id;
    private final Inode inode;
    private final boolean writable;
    private boolean open = true;

    private OpenFile(int id, Inode inode, boolean writable) {
      this.id = id;
      this.inode = inode;
      this.writable = writable;
    }

    @Override
    public long sizeBytes() throws IOException {
      rejectIfClosed();
      return inode.cached.length;
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      rejectIfClosed();
      listener.before(new Operation.Read(id, position));
      int length = (int) Math.max(0, Math.min(into.remaining(), inode.cached.length - position));
      if (length > 0) {
        into.put(inode.cached.array, (int) position, length);
      }
      return length;
    }

    @Override
    public void write(long position, ByteBuffer from) throws IOException {
      rejectIfClosed();
      if (!writable) {
        throw new IOException("file " + id + " is open for reading only");
      }
      byte[] array = new byte[from.remaining()];
      from.get(array);
      Bytes bytes = Bytes.wrap(array);
      listener.before(new Operation.Write(id, position, bytes));
      inode.write((int) position, bytes);
    }

    @Override
    public void sync() throws IOException {
      rejectIfClosed();
      listener.before(new Operation.Sync(id));
      inode.sync();
    }

    @Override
    public void close() {
      open = false;
    }

    private void rejectIfClosed() throws IOException {
      if (!open) {
        throw new IOException("file " + id + " is closed");
      }
    }
  }
}
