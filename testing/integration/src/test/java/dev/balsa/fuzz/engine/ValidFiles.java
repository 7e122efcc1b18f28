package dev.balsa.fuzz.engine;

import dev.balsa.core.Bytes;
import dev.balsa.fuzz.Changes;
import dev.balsa.log.Sectors;
import dev.balsa.log.faults.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Files that an input changes. The input is a list of groups: the number of a file, a length, and
 * that many bytes of {@link Changes}. A length of 255 deletes the file.
 */
public record ValidFiles(SortedMap<String, Bytes> files) {
  static ValidFiles on(MemoryDisk disk) throws IOException {
    SortedMap<String, Bytes> files = new TreeMap<>();
    for (String name : disk.list()) {
      files.put(name, Bytes.wrap(disk.bytes(name).clone()));
    }
    return new ValidFiles(files);
  }

  public SortedMap<String, Bytes> changedBy(byte[] input) {
    List<String> names = List.copyOf(files.keySet());
    SortedMap<String, Bytes> changed = new TreeMap<>(files);
    for (int at = 0; at + 1 < input.length; at += 2 + (input[at + 1] & 0xff)) {
      int length = input[at + 1] & 0xff;
      byte[] changes = Arrays.copyOfRange(input, at + 2, Math.min(input.length, at + 2 + length));
      changed.computeIfPresent(
          names.get((input[at] & 0xff) % names.size()),
          (_, file) -> length == 255 ? null : Bytes.wrap(Changes.apply(file.toArray(), changes)));
    }
    return changed;
  }

  MemoryDisk diskChangedBy(byte[] input) {
    MemoryDisk disk = new MemoryDisk();
    changedBy(input).forEach((name, file) -> disk.put(name, file.toArray()));
    return disk;
  }

  /**
   * Returns inputs that change nothing, but point at every sector, where the headers are. The
   * fuzzer would rarely find these positions.
   */
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    int number = 0;
    for (Bytes file : files.values()) {
      for (int at = 0; at < file.length(); at += Sectors.SECTOR_BYTES) {
        if (file.at(at) != 0) {
          seeds.add(new byte[] {(byte) number, 4, (byte) (at >> 8), 0, 0, file.at(at)});
        }
      }
      number++;
    }
    return seeds;
  }
}
