package dev.balsa.node.driver;

import dev.balsa.core.CoreStatus;
import dev.balsa.node.Build;
import dev.balsa.node.Transport;
import java.util.HashMap;
import java.util.Map;

/** Collects the builds of the connected members. */
final class PeerBuilds {
  private PeerBuilds() {}

  static Map<Long, Build> of(Transport transport, long self, CoreStatus status) {
    Map<Long, Build> builds = new HashMap<>();
    for (long member : status.configuration().configuration().members()) {
      Build build = member == self ? null : transport.build(member);
      if (build != null) {
        builds.put(member, build);
      }
    }
    return builds;
  }
}
