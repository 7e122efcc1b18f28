package dev.balsa.server.cluster;

import static dev.balsa.server.cluster.ChangeThreads.CHANGES_MAX;
import static dev.balsa.server.limits.Limit.MEMBERSHIP_CHANGES;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.RequestException;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.limits.LimitTracker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeThreadsTest {
  private static final ChangeOutcome RETRY = new ChangeOutcome.Retry();

  private final List<String> log = new ArrayList<>();
  private final LimitTracker tracker = new LimitTracker(() -> 0, log::add);
  private final ChangeThreads threads = new ChangeThreads(tracker);

  private long usage() {
    return requireNonNull(tracker.gauges().get(MEMBERSHIP_CHANGES)).usage().getAsLong();
  }

  @Test
  void changeBeyondLimitIsRejectedCountedAndLogged() {
    CompletableFuture<ChangeOutcome> leader = new CompletableFuture<>();
    List<CompletableFuture<ChangeOutcome>> pending =
        Stream.generate(() -> threads.start("192.0.2.1", leader::get)).limit(CHANGES_MAX).toList();

    assertThat(threads.start("192.0.2.2", () -> RETRY))
        .isCompletedWithValue(new ChangeOutcome.Rejected(ApiError.busy()));
    assertThat(usage()).isEqualTo(CHANGES_MAX);
    assertThat(tracker.count(MEMBERSHIP_CHANGES)).isOne();
    assertThat(log).singleElement().asString().contains("192.0.2.2", "membership_changes");

    leader.complete(RETRY);
    assertThat(pending).extracting(CompletableFuture::join).containsOnly(RETRY);
    assertThat(usage()).isZero();
    assertThat(threads.start("192.0.2.2", () -> RETRY).join()).isEqualTo(RETRY);
  }

  @Test
  void failedChangeHasUnknownOutcomeAndReleasesItsPermit() {
    CompletableFuture<ChangeOutcome> outcome =
        threads.start(
            "192.0.2.1",
            () -> {
              throw new IOException("connection reset");
            });
    assertThatThrownBy(outcome::join).hasCauseInstanceOf(RequestException.Unknown.class);
    assertThat(usage()).isZero();
  }
}
