package dev.balsa.server.cluster;

import static dev.balsa.core.Check.that;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.server.cluster.ClusterChange.Kind;
import java.io.IOException;
import java.util.List;

/** The requests and replies of calls to the peer port, for the wire target. */
public final class PeerCallBodies {
  private static final Configuration MEMBERS = new Configuration(List.of(1L, 2L));

  private PeerCallBodies() {}

  /** Returns valid bodies, each after a byte that selects its decoder. */
  public static List<Bytes> seeds() {
    List<MemberUrl> urls =
        List.of(MemberUrl.parse("http://a:1"), MemberUrl.parse("https://[::1]:2"));
    return List.of(
        select(0, new ClusterChange(Kind.ADD_VOTER, 3, urls).encode(1)),
        select(0, new ClusterChange(Kind.UPDATE, 2, urls).encode(1)),
        select(0, new ClusterChange(Kind.REMOVE, 2, List.of()).encode(1)),
        select(1, new ChangeOutcome.Done(MEMBERS).encode()),
        select(1, new ChangeOutcome.Rejected(ClusterChange.NOT_FOUND).encode()),
        select(
            2, new ClusterDescription(1, 2, 3, MEMBERS, List.of(-5L, 6L), List.of(1L)).encode()));
  }

  /** Returns whether the selected decoder accepts the body. */
  public static boolean run(Bytes input) {
    if (input.length() == 0) {
      return false;
    }
    Bytes body = input.slice(1, input.length());
    try {
      return switch (input.at(0)) {
        case 0 -> change(body);
        case 1 -> ChangeOutcome.decode(body).encode().length() >= body.length();
        default -> ClusterDescription.decode(body).encode().equals(body);
      };
    } catch (IOException declared) {
      return false;
    }
  }

  private static boolean change(Bytes body) {
    try {
      ClusterChange change = ClusterChange.decode(body, 1);
      that(change.equals(ClusterChange.decode(change.encode(1), 1)), "the change has changed");
      if (change.check(MEMBERS, List.of(), 1) == null) {
        change.applyTo(MembershipTarget.from(MEMBERS));
      }
      return true;
    } catch (IllegalArgumentException declared) {
      return false;
    }
  }

  private static Bytes select(int decoder, Bytes body) {
    return new ByteWriter(64).octet(decoder).raw(body).written();
  }
}
