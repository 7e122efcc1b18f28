package dev.balsa.fuzz.engine;

import static dev.balsa.core.Check.that;
import static dev.balsa.fuzz.engine.LogTarget.MEMBERS;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.fuzz.Changes;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.ByteRange;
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
 * Changes the bytes of a snapshot transfer to a member that has some of its chunks. The snapshot is
 * either rejected without a trace, or installed and found again at startup. The first byte is the
 * size of a message, and the second says where an earlier attempt stopped.
 */
final class TransferTarget implements FuzzTarget {
  private static final LogSettings SETTINGS = LogTarget.SETTINGS.withSnapshotFingerprintsMax(12);
  private static final SnapshotMeta OLD = new SnapshotMeta(1, 1, MEMBERS);
  private static final SnapshotMeta NEW = new SnapshotMeta(2, 1, MEMBERS);

  private final MemoryDisk receiverDisk = new MemoryDisk();
  private final byte[] valid;

  TransferTarget() throws IOException {
    byte[] content = new byte[1500];
    new Random(1).nextBytes(content);
    write(receiverDisk, OLD, content);
    content[300]++;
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
    // The changes have no effect. They point at the header and at the trailer.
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
    int messageBytes = 31 + 8 * (input[0] & 0xff);
    MemoryDisk disk = receiverDisk.copy();
    Snapshots snapshots = new Snapshots(disk, SETTINGS, _ -> {}, OLD);
    SnapshotReceiver earlier = snapshots.receive(NEW, valid.length);
    send(valid, 16 * (input[1] & 0xff), 256, earlier);
    try (SnapshotReceiver receiver = snapshots.receive(NEW, sent.length, true, earlier)) {
      send(sent, sent.length, messageBytes, receiver);
      receiver.commit();
    } catch (DamagedSnapshotException declared) {
      that(disk.list().equals(receiverDisk.list()), "a rejected snapshot left a file");
      return false;
    }
    that(disk.list().size() == 1, "an old file is left");
    that(NEW.equals(Snapshots.find(disk, disk.list(), SETTINGS).newest()), "it is not found");
    return true;
  }

  private static void send(byte[] bytes, int upTo, int messageBytes, SnapshotReceiver receiver)
      throws IOException {
    while (!receiver.isComplete() && receiver.position() < upTo) {
      ByteRange wanted = receiver.missingRanges(3).getFirst();
      int length = (int) Math.min(messageBytes, wanted.to() - wanted.from());
      receiver.write(wanted.from(), ByteBuffer.wrap(bytes, (int) wanted.from(), length));
      that(receiver.position() > wanted.from(), "the transfer does not advance");
      while (receiver.isCopying()) {
        receiver.copyLocalChunks(messageBytes);
      }
    }
  }
}
