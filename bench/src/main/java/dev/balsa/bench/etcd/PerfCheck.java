package dev.balsa.bench.etcd;

import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The result of {@code etcdctl check perf --load m}, in which 200 clients write 1,000 keys per
 * second for a minute.
 *
 * @param verdicts etcdctl's line for each check
 */
record PerfCheck(List<String> verdicts, double slowestSeconds, double deviationSeconds) {
  /** The first verdict can share its line with the progress bar. */
  private static final Pattern VERDICT =
      Pattern.compile("(PASS: |FAIL: |Slowest request |Stddev ).*");

  /** Runs the check against all members. */
  static PerfCheck run(String etcdctl, LocalCluster cluster) throws IOException {
    String endpoints =
        cluster.members().stream().map(LocalMember::endpoint).collect(Collectors.joining(","));
    ProcessBuilder command =
        new ProcessBuilder(etcdctl, "--endpoints=" + endpoints, "check", "perf", "--load=m");
    Process process = cluster.spawn(command.redirectErrorStream(true)).process();
    return parse(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
  }

  /**
   * Reads etcdctl's output.
   *
   * @throws IOException if the check did not complete
   */
  static PerfCheck parse(String output) throws IOException {
    return new PerfCheck(
        VERDICT.matcher(output).results().map(MatchResult::group).toList(),
        seconds("Slowest request", output),
        seconds("Stddev", output));
  }

  private static double seconds(String label, String output) throws IOException {
    Matcher matcher = Pattern.compile(label + "[a-z :]*([0-9.]+)s").matcher(output);
    if (!matcher.find()) {
      throw new IOException("etcdctl check perf did not complete: " + output.strip());
    }
    return Double.parseDouble(matcher.group(1));
  }

  /** Returns how many of the four checks passed. The one for errors prints only a failure. */
  long passed() {
    return verdicts.stream().filter(line -> line.startsWith("PASS: ")).count()
        + (verdicts.contains("FAIL: too many errors") ? 0 : 1);
  }
}
