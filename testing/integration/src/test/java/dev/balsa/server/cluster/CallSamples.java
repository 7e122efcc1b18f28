package dev.balsa.server.cluster;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.golden.Sample;
import dev.balsa.server.error.ApiError;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** The requests and replies of the server's calls to the peer port. */
public final class CallSamples {
  /** The types that the samples must cover. */
  public static final List<Class<?>> TYPES =
      List.of(ClusterChange.Kind.class, ChangeOutcome.class, ClusterDescription.class);

  private static final long BOOTSTRAP_ID = 0x1122;

  private CallSamples() {}

  public static List<Sample> of(Configuration members) {
    List<Sample> samples = new ArrayList<>();
    Bytes describe = Bytes.EMPTY;
    samples.add(
        new Sample(
            "request for a description", describe, ClusterDescription.REQUEST, bytes -> bytes));
    var description = new ClusterDescription(1, 2, 3, members, List.of(-5L, 6L), List.of(1L, 2L));
    samples.add(
        new Sample("description", description, description.encode(), ClusterDescription::decode));
    var urls = List.of(MemberUrl.parse("http://a:1"), MemberUrl.parse("https://[::1]:2"));
    for (ClusterChange.Kind kind : EnumSet.complementOf(EnumSet.of(ClusterChange.Kind.REPLACE))) {
      var change = new ClusterChange(kind, 3, urls);
      samples.add(
          new Sample(
              "change " + kind,
              change,
              change.encode(BOOTSTRAP_ID),
              bytes -> ClusterChange.decode(bytes, BOOTSTRAP_ID)));
    }
    for (ChangeOutcome outcome :
        List.of(
            new ChangeOutcome.Done(members),
            new ChangeOutcome.Rejected(ApiError.of(5, "not found")),
            new ChangeOutcome.Retry())) {
      samples.add(
          new Sample(
              "outcome " + outcome.getClass().getSimpleName(),
              outcome,
              outcome.encode(),
              ChangeOutcome::decode));
    }
    return samples;
  }
}
