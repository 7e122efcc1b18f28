package dev.balsa.server.cluster;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import java.io.IOException;
import java.util.List;

/** The requests and replies of calls to the peer port, for the wire target. */
public final class PeerCallBodies {
  private static final Configuration MEMBERS = new Configuration(List.of(1L, 2L));

  private PeerCallBodies() {}

  /** Returns valid bodies. */
  public static List<Bytes> seeds() {
    return List.of(
        new ClusterDescription(1, 2, 3, MEMBERS, List.of(-5L, 6L), List.of(1L)).encode());
  }

  /** Returns whether the decoder accepts the body. */
  public static boolean run(Bytes body) {
    try {
      return ClusterDescription.decode(body).encode().equals(body);
    } catch (IOException declared) {
      return false;
    }
  }
}
