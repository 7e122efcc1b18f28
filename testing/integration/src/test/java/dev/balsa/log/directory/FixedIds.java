package dev.balsa.log.directory;

import dev.balsa.node.Build;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Opens the data directory of member 1 with IDs that are the same in every run. */
public final class FixedIds {
  private FixedIds() {}

  public static DataDirectory open(Path path, long clusterId, Bootstrap bootstrap, Build build)
      throws IOException {
    AtomicLong ids = new AtomicLong(0x0123_4567_89ab_cdefL);
    return DataDirectory.open(
        path,
        clusterId,
        1,
        bootstrap,
        build.highestLevel(),
        /* acceptsFenced= */ false,
        ids::getAndIncrement);
  }
}
