package dev.balsa.playground;

import dev.balsa.core.Check;
import dev.balsa.core.Configuration;
import dev.balsa.core.Settings;
import java.util.ArrayList;
import java.util.List;

/**
 * The parameters of a simulation.
 *
 * @param seed the source of all randomness
 * @param members the number of members, 1 to {@link Configuration#VOTERS_MAX}; IDs start at 1
 * @param settings the settings of every member
 * @param links the network behavior
 * @param disks the disk latency
 * @param load the client workload
 * @param faults the fault schedule
 */
public record Plan(
    long seed,
    int members,
    Settings settings,
    Links links,
    Disks disks,
    Load load,
    FaultSchedule faults) {
  private static final int KIB = 1 << 10;

  /**
   * The network behavior.
   *
   * @param delayMicrosMin the minimum latency; 1 to {@code delayMicrosMax}
   * @param delayMicrosMax the maximum latency; up to 10 s
   * @param lostPerMille the number of messages lost per thousand; 0 to 1,000
   * @param doubledPerMille the number of messages duplicated per thousand; 0 to 1,000
   */
  public record Links(
      int delayMicrosMin, int delayMicrosMax, int lostPerMille, int doubledPerMille) {
    /**
     * Validates the arguments.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public Links {
      Check.range("delayMicrosMin", delayMicrosMin, 1, delayMicrosMax);
      Check.range("delayMicrosMax", delayMicrosMax, 1, 10_000_000);
      Check.range("lostPerMille", lostPerMille, 0, 1000);
      Check.range("doubledPerMille", doubledPerMille, 0, 1000);
    }
  }

  /**
   * The disk latency.
   *
   * @param syncMicrosMin the minimum duration of a sync; 1 to {@code syncMicrosMax}
   * @param syncMicrosMax the maximum duration of a sync, unless the disk is stalled; up to 10 s
   */
  public record Disks(int syncMicrosMin, int syncMicrosMax) {
    /**
     * Validates the arguments.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public Disks {
      Check.range("syncMicrosMin", syncMicrosMin, 1, syncMicrosMax);
      Check.range("syncMicrosMax", syncMicrosMax, 1, 10_000_000);
    }
  }

  /**
   * The client workload.
   *
   * @param pauseMicrosMax the maximum interval between requests, up to 10 s; 0 disables requests
   * @param commandsMax the maximum number of commands per proposal; 1 to 100
   * @param commandBytesMax the maximum command size; 24 to 10,000 bytes
   */
  public record Load(int pauseMicrosMax, int commandsMax, int commandBytesMax) {
    /**
     * Validates the arguments.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public Load {
      Check.range("pauseMicrosMax", pauseMicrosMax, 0, 10_000_000);
      Check.range("commandsMax", commandsMax, 1, 100);
      Check.range("commandBytesMax", commandBytesMax, 24, 10_000);
    }
  }

  /**
   * The fault schedule. After the fault phase, all faults are repaired, the clients stop, and the
   * cluster must converge.
   *
   * @param pauseMillisMax the maximum interval between faults, up to one minute; 0 disables faults
   * @param faultPhaseMillis the duration of the fault phase, in which clients send requests; up to
   *     one day
   * @param settlingMillis the time limit for convergence; up to one day
   */
  public record FaultSchedule(int pauseMillisMax, int faultPhaseMillis, int settlingMillis) {
    /**
     * Validates the arguments.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public FaultSchedule {
      Check.range("pauseMillisMax", pauseMillisMax, 0, 60_000);
      Check.range("faultPhaseMillis", faultPhaseMillis, 0, 86_400_000);
      Check.range("settlingMillis", settlingMillis, 0, 86_400_000);
    }
  }

  /**
   * Validates the number of members.
   *
   * @throws IllegalArgumentException if it is out of range
   */
  public Plan {
    Check.range("members", members, 1, Configuration.VOTERS_MAX);
  }

  /**
   * Derives a plan from a seed: 3 to 5 members, all fault types, and limits small enough to be
   * reached.
   */
  public static Plan of(long seed) {
    SplitMix64 chance = new SplitMix64(seed);
    int members = chance.between(3, 5);
    int electionMillis = chance.between(100, 300);
    int appendBytes = chance.between(KIB, 4 * KIB);
    Settings settings =
        new Settings(
            electionMillis,
            electionMillis / chance.between(3, 6),
            KIB,
            appendBytes,
            (long) appendBytes * chance.between(1, 4),
            16L * KIB,
            (long) appendBytes * chance.between(1, 8),
            chance.between(1, 8));
    Links links =
        new Links(
            chance.between(50, 1_000),
            chance.between(2_000, 40_000),
            chance.perMille(500) ? chance.below(80) : 0,
            chance.perMille(500) ? chance.below(80) : 0);
    Disks disks = new Disks(chance.between(50, 500), chance.between(2_000, 50_000));
    Load load =
        new Load(chance.between(5_000, 60_000), chance.between(1, 6), chance.between(24, 900));
    FaultSchedule trouble =
        new FaultSchedule(
            electionMillis * chance.between(2, 6), 40 * electionMillis, 100 * electionMillis);
    return new Plan(seed, members, settings, links, disks, load, trouble);
  }

  /** Returns the initial configuration, in which every member is a voter. */
  public Configuration configuration() {
    List<Long> voters = new ArrayList<>();
    for (long id = 1; id <= members; id++) {
      voters.add(id);
    }
    return new Configuration(voters);
  }
}
