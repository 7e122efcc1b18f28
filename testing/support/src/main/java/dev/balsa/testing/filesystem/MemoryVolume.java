package dev.balsa.testing.filesystem;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Files and directories in memory, with a record of what is durable. A file's content is durable
 * once the file is synced, and a name once its directory is synced. A rename is atomic, and durable
 * once either directory is synced. Thread-safe, provided that each file has one writer at a time.
 */
@SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps a whole array.
public final class MemoryVolume {
  private static final int ROOT = 1;
  private static final int SECTOR_BYTES = 512;

  /** Is called before each write or sync, and may fail it. It may also block a sync. */
  public interface Listener {
    /** Receives a step such as "write /data/identity". */
    void before(String step, boolean needsSpace) throws IOException;
  }

  private record Name(int directory, String name) {}

  /** Removes a name, adds a name for an inode, or both. */
  private record Change(@Nullable Name from, @Nullable Name to, int inode, boolean isSynced) {
    Change afterSync(int directory) {
      boolean isAffected =
          (from != null && from.directory == directory)
              || (to != null && to.directory == directory);
      return isAffected ? new Change(from, to, inode, true) : this;
    }
  }

  /** The buffers are never modified, so copies of a volume share them. */
  private record Content(ByteBuffer synced, ByteBuffer current) {
    boolean isDirty() {
      return !synced.equals(current);
    }

    /** Returns the new length with the old bytes in every second sector. */
    ByteBuffer torn() {
      byte[] bytes = current.array().clone();
      for (int at = 0; at < bytes.length; at++) {
        if (at / SECTOR_BYTES % 2 == 0) {
          bytes[at] = at < synced.limit() ? synced.get(at) : 0;
        }
      }
      return ByteBuffer.wrap(bytes);
    }
  }

  private final Path root = new VolumeFileSystem(new VolumeProvider(this)).getPath("/");
  private final List<Change> changes = new ArrayList<>();
  private final Map<Name, Integer> names = new HashMap<>();

  /** Has no entry for a directory. */
  private final SortedMap<Integer, Content> files = new TreeMap<>();

  /** The path of each open channel. */
  final Queue<Path> open = new ConcurrentLinkedQueue<>();

  private int lastInode = ROOT;
  private volatile Listener listener = (step, needsSpace) -> {};

  /** Returns the root directory. */
  public Path root() {
    return root;
  }

  /** Returns the files that are open, by the paths that they were opened with. */
  public List<Path> openFiles() {
    return List.copyOf(open);
  }

  /** Replaces the listener. */
  public void listen(Listener newListener) {
    listener = newListener;
  }

  /** Returns what a process finds after this one was killed. Unsynced changes stay unsynced. */
  synchronized MemoryVolume copy() {
    MemoryVolume copy = new MemoryVolume();
    changes.forEach(copy::apply);
    copy.files.putAll(files);
    copy.lastInode = lastInode;
    return copy;
  }

  /**
   * Returns outcomes of a power failure. Of the unsynced names and files, they keep none, all, only
   * one, or all but one. The last one keeps all names and tears all files.
   */
  synchronized List<MemoryVolume> afterPowerFailures() {
    long unsynced =
        changes.stream().filter(change -> !change.isSynced).count()
            + files.values().stream().filter(Content::isDirty).count();
    List<MemoryVolume> outcomes = new ArrayList<>();
    for (int each = -1; each < unsynced; each++) {
      int chosen = each;
      outcomes.add(keeping(position -> position == chosen, false));
      outcomes.add(keeping(position -> position != chosen, false));
    }
    outcomes.add(keeping(position -> true, true));
    return outcomes;
  }

  /** Returns a synced copy with the selected unsynced names and files. */
  synchronized MemoryVolume keeping(IntPredicate isKept, boolean tears) {
    MemoryVolume copy = new MemoryVolume();
    int position = 0;
    for (Change change : changes) {
      if (change.isSynced || isKept.test(position++)) {
        copy.apply(new Change(change.from, change.to, change.inode, true));
      }
    }
    for (Map.Entry<Integer, Content> file : files.entrySet()) {
      Content content = file.getValue();
      ByteBuffer bytes = content.synced;
      if (content.isDirty() && isKept.test(position++)) {
        bytes = tears ? content.torn() : content.current;
      }
      copy.files.put(file.getKey(), new Content(bytes, bytes));
    }
    copy.lastInode = lastInode;
    return copy;
  }

  private void apply(Change change) {
    changes.add(change);
    if (change.from != null) {
      names.remove(change.from);
    }
    if (change.to != null) {
      names.put(change.to, change.inode);
    }
  }

  synchronized int inode(Path path) throws NoSuchFileException {
    Integer inode = path.getParent() == null ? Integer.valueOf(ROOT) : names.get(name(path));
    if (inode == null) {
      throw new NoSuchFileException(path.toString());
    }
    return inode;
  }

  private Name name(Path path) throws NoSuchFileException {
    return new Name(
        inode(Objects.requireNonNull(path.getParent())), String.valueOf(path.getFileName()));
  }

  synchronized boolean exists(Path path) throws NoSuchFileException {
    return path.getParent() == null || names.containsKey(name(path));
  }

  synchronized boolean isDirectory(int inode) {
    return !files.containsKey(inode);
  }

  synchronized List<Path> list(Path directory) throws NoSuchFileException {
    int inode = inode(directory);
    return names.keySet().stream()
        .filter(name -> name.directory == inode)
        .map(Name::name)
        .sorted()
        .map(directory::resolve)
        .toList();
  }

  synchronized void create(Path path, boolean isDirectory) throws IOException {
    int inode = ++lastInode;
    link(path, inode);
    if (!isDirectory) {
      files.put(inode, new Content(ByteBuffer.allocate(0), ByteBuffer.allocate(0)));
    }
  }

  synchronized void link(Path path, int inode) throws IOException {
    if (exists(path)) {
      throw new FileAlreadyExistsException(path.toString());
    }
    listener.before("create " + path, true);
    apply(new Change(null, name(path), inode, false));
  }

  synchronized void rename(Path from, Path to) throws IOException {
    Change change = new Change(name(from), name(to), inode(from), false);
    listener.before("rename " + from + " to " + to, true);
    apply(change);
  }

  synchronized void delete(Path path) throws IOException {
    Change change = new Change(name(path), null, inode(path), false);
    listener.before("delete " + path, false);
    apply(change);
  }

  /** Returns a file's content, which the caller must not modify. */
  synchronized byte[] read(int inode) {
    return content(inode).current.array();
  }

  synchronized void write(Path path, int inode, byte[] bytes) throws IOException {
    listener.before("write " + path, bytes.length > read(inode).length);
    files.put(inode, new Content(content(inode).synced, ByteBuffer.wrap(bytes)));
  }

  void sync(Path path, int inode) throws IOException {
    // The listener runs outside the lock, so that other threads can read while a sync hangs.
    listener.before("sync " + path, false);
    synchronized (this) {
      if (isDirectory(inode)) {
        changes.replaceAll(change -> change.afterSync(inode));
      } else {
        files.put(inode, new Content(content(inode).current, content(inode).current));
      }
    }
  }

  private Content content(int inode) {
    return Objects.requireNonNull(files.get(inode), "not a file");
  }
}
