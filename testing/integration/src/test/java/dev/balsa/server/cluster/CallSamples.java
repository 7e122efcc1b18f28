package dev.balsa.server.cluster;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.golden.Sample;
import java.util.ArrayList;
import java.util.List;

/** The requests and replies of the server's calls to the peer port. */
public final class CallSamples {
  /** The types that the samples must cover. */
  public static final List<Class<?>> TYPES = List.of(ClusterDescription.class);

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
    return samples;
  }
}
