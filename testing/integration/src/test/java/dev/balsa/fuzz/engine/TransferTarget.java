package dev.balsa.fuzz.engine;

import static dev.balsa.core.Check.that;
import static dev.balsa.fuzz.engine.LogTarget.MEMBERS;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.fuzz.Changes;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.snapshots.SnapshotReceiver;
import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.snapshots.Snapshots;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Changes the bytes of a snapshot transfer. The snapshot is either rejected without a trace, or
 * installed and found again at startup. The first two bytes give the size of a message.
 */
final class TransferTarget implements FuzzTarget {
  private static final LogSettings SETTINGS = LogTarget.SETTINGS;
  private static final SnapshotMeta OLD = new SnapshotMeta(1, 1, MEMBERS);
  private static final SnapshotMeta NEW = new SnapshotMeta(2, 1, MEMBERS);

  private final MemoryDisk receiverDisk = new MemoryDisk();
  private final byte[] valid;

  TransferTarget() throws IOException {
    byte[] content = new byte[1500];
    new Random(1).nextBytes(content);
    write(receiverDisk, OLD, content);
    try (SnapshotReader reader = write(new MemoryDisk(), NEW, content).openNewest()) {
      valid = new byte[(int) reader.sizeBytes()];
      reader.read(0, ByteBuffer.wrap(valid));
    }
  }

  private static Snapshots write(MemoryDisk disk, SnapshotMeta meta, byte[] content)
      throws IOException {
    Snapshots snapshots = new Snapshots(disk, SETTINGS, _ -> {}, null);
    try (SnapshotWriter out = snapshots.create(meta)) {
      out.write(content);
      out.commit();
    }
    return snapshots;
  }

  @Override
  public List<byte[]> seeds() {
    // The changes have no effect. They point at the header and at the first chunk.
    return List.of(new byte[] {0, 0, 0, 0, 0, valid[0]}, new byte[] {20, 70, 2, 0, 0, valid[512]});
  }

  @Override
  public int inputBytesMax() {
    return 128;
  }

  @Override
  public boolean run(byte[] input) throws IOException {
    if (input.length < 2) {
      return false;
    }
    byte[] sent = Changes.apply(valid, Arrays.copyOfRange(input, 2, input.length));
    if (sent.length < Snapshots.SIZE_BYTES_MIN) {
      return false;
    }
    int messageBytes = 1 + 8 * (input[0] & 0xff) + (input[1] & 7);
    MemoryDisk disk = receiverDisk.copy();
    Snapshots snapshots = new Snapshots(disk, SETTINGS, _ -> {}, OLD);
    try (SnapshotReceiver receiver = snapshots.receive(NEW, sent.length)) {
      for (int at = 0; at < sent.length; at += messageBytes) {
        receiver.write(at, ByteBuffer.wrap(sent, at, Math.min(messageBytes, sent.length - at)));
      }
      receiver.commit();
    } catch (CorruptSnapshotException declared) {
      that(disk.list().equals(receiverDisk.list()), "a rejected snapshot left a file");
      return false;
    }
    that(disk.list().size() == 1, "an old file is left");
    that(NEW.equals(Snapshots.find(disk, disk.list(), SETTINGS).newest()), "it is not found");
    return true;
  }
}
