package dev.balsa.server.migration;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.SnapshotRequest;
import dev.balsa.etcd.rpc.SnapshotResponse;
import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Downloads a snapshot in etcd's format from a member of Balsa or etcd. */
public final class SnapshotDownload {
  /** The suffix of a file whose download has not completed. */
  public static final String PARTIAL = ".part";

  private SnapshotDownload() {}

  /**
   * Saves a snapshot that includes every write acknowledged before the call. The file appears, or
   * is replaced, only once it is verified and durable, and only its owner can read it.
   *
   * @return the size of the file in bytes
   * @throws ClientException if the cluster has no quorum, rejects a request or does not respond
   */
  public static long save(SourceCluster source, Path file) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      throw new IllegalArgumentException("the directory of " + file + " does not exist");
    }
    Path partial = Files.createTempFile(directory, file.getFileName() + ".", PARTIAL);
    try {
      long bytes = source.withMember(member -> download(member, partial));
      try (FileChannel channel =
          FileChannel.open(partial, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        EtcdImport.checkDigest(file, channel);
        channel.force(true);
      }
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
      FileDisk.at(directory).sync();
      return bytes;
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  static long download(EtcdClient member, Path file) throws IOException {
    // After this read, the member has applied every acknowledged write.
    EtcdMirror.revision(member);
    try (OutputStream out = Files.newOutputStream(file);
        var stream = member.stream(Rpc.SNAPSHOT, SnapshotRequest.getDefaultInstance())) {
      for (SnapshotResponse chunk = stream.next(SourceCluster.TIMEOUT);
          chunk != null;
          chunk = stream.next(SourceCluster.TIMEOUT)) {
        chunk.getBlob().writeTo(out);
      }
      if (!stream.hasEnded()) {
        throw ClientException.unavailable("the snapshot download has stalled");
      }
    }
    return Files.size(file);
  }
}
