package dev.balsa.internal.backup;

import java.io.IOException;
import java.util.List;

/** Thrown if the cluster that a new one would replace is still running. Nothing was changed. */
public final class FormerClusterRunningException extends IOException {
  private static final long serialVersionUID = 1;

  FormerClusterRunningException(List<String> addresses) {
    super(
        "the former cluster still has a majority, so nothing was changed: its members at "
            + String.join(", ", addresses)
            + " accept connections. Keep using that cluster, or stop its members first");
  }
}
