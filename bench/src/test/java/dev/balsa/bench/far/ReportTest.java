package dev.balsa.bench.far;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.bench.far.Result.Traffic;
import dev.balsa.bench.framework.ResultTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportTest {
  private final Report report = new Report(true);

  /** Returns a result with a limit of 40 and a reference of 50. */
  private static Result result(Figure figure, double value, long failed, String problem) {
    Traffic traffic = new Traffic(7, failed, 3_000_000, 2_000_000);
    return new Result(figure, value, 40, 50, traffic, "", problem);
  }

  private void add(Subject subject, Result result) {
    report.add(subject, result.figure().scenario.standard(), result);
  }

  @Test
  void figureAppearsBesideItsLimitAndEtcd() {
    add(Subject.ETCD, result(Figure.FOLLOWER_PUT, 70, 0, ""));
    add(Subject.SERVER, result(Figure.FOLLOWER_PUT, 42, 0, ""));
    assertThat(ResultTable.markdown(report.rows()).replaceAll(" +", " ").lines().skip(2))
        .containsExactly(
            "| put at a follower, p50 | server, warm | 42.00 | ms | 40.00 | 1.05 | 0.60 |"
                + " <= 1.1 x limit, <= 0.55 x etcd | yes, no | 7 | 0 | 3.00 | 2.00 | |",
            "| put at a follower, p50 | etcd, warm | 70.00 | ms | 40.00 | 1.75 | | | | 7 | 0 | 3.00"
                + " | 2.00 | |");
    assertThat(report.chart().svg()).contains("round trip 40 ms", "server 42", "etcd 70");
  }

  @ParameterizedTest
  @CsvSource({
    "FULL_LINK, 37, 0, '', yes",
    "FULL_LINK, 35, 0, '', no",
    "FULL_LINK, 37, 1, '', no",
    "FOLLOWER_READ, 41, 0, the leader changed, no",
    "FOLLOWER_READ, NaN, 0, '', no",
    "SLOW_SYNCS, 19, 0, '', yes",
    "SLOW_SYNCS, 21, 0, '', no",
    "TAIL, 74, 0, '', yes",
    "TAIL, 76, 0, '', no",
    "CATCH_UP, 1, 0, '', unknown",
  })
  void targetIsMetOnlyByAValidResultWithinItsBound(
      Figure figure, double value, long failed, String problem, String met) {
    add(Subject.LIBRARY, result(figure, value, failed, problem));
    assertThat(report.rows().getFirst().values()).containsEntry("met", met);
  }

  @Test
  void targetsDoNotApplyUnderOtherConditions() {
    report.add(Subject.LIBRARY, Conditions.LOCAL, result(Figure.FOLLOWER_READ, 41, 0, ""));
    assertThat(report.rows().getFirst().values())
        .containsEntry("target", "")
        .containsEntry("met", "");
  }

  @Test
  void invalidResultOfEtcdIsNotCompared() {
    add(Subject.LIBRARY, result(Figure.CATCH_UP, 1, 0, ""));
    add(Subject.ETCD, result(Figure.CATCH_UP, 9, 0, "the leader changed"));
    assertThat(report.rows().getFirst().values()).doesNotContainKey("toEtcd");
    assertThat(report.rows().getLast().values()).containsEntry("warm", false);
  }
}
