package dev.balsa.simulator.plan;

import dev.balsa.core.Configuration;
import dev.balsa.core.Settings;
import dev.balsa.log.LogSettings;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.SnapshotLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The decisions of a seed about a run before it starts: the size of the cluster, its settings, the
 * behaviour of network, disks and clients, and the frequency of faults.
 *
 * @param seed the source of all these decisions, and of all chance during the run
 * @param configuration the members it begins with, from 1
 * @param consensus times and bounds of the core, some of them drawn small enough to be met
 * @param limits times and bounds of the node
 * @param snapshots when snapshots are taken and how they travel
 * @param log bounds of the log
 * @param network how messages travel
 * @param disk how long disks take
 * @param workload the requests of clients
 * @param faults the kinds of faults, each with its mean distance in nanoseconds
 * @param leadership preferred leaders, and the reads that depend on leadership
 * @param membership how the members change
 * @param clockSkew how far the clocks' rates may be off, in millionths
 * @param turnDelayNanos the longest a thread usually waits for its turn
 * @param safetyNanos how long faults happen, before the cluster has to recover
 */
public record Plan(
    long seed,
    Configuration configuration,
    Settings consensus,
    NodeLimits limits,
    SnapshotLimits snapshots,
    LogSettings log,
    Network network,
    Disk disk,
    Workload workload,
    Map<Fault, Long> faults,
    LeadershipPlan leadership,
    MembershipPlan membership,
    long clockSkew,
    long turnDelayNanos,
    long safetyNanos) {
  private static final long MILLI = 1_000_000;

  /**
   * How messages travel.
   *
   * @param delayNanos the usual time on the way; up to twice that
   * @param late the share that is held up much longer
   * @param lateNanos how much longer at most
   * @param lost the share that is lost
   * @param doubled the share that arrives twice
   * @param ordered whether a connection keeps the order of its messages
   * @param noticing whether members notice that a connection is broken
   * @param bytesPerSecond the rate of each link in each direction, or 0 for no limit
   */
  public record Network(
      long delayNanos,
      double late,
      long lateNanos,
      double lost,
      double doubled,
      boolean ordered,
      boolean noticing,
      long bytesPerSecond) {
    /** Returns a network that has no faults and no rate limit. */
    public static Network reliable(long delayNanos) {
      return new Network(delayNanos, 0, 0, 0, 0, true, true, 0);
    }

    public Network withRate(long newBytesPerSecond) {
      return new Network(
          delayNanos, late, lateNanos, lost, doubled, ordered, noticing, newBytesPerSecond);
    }
  }

  /**
   * How long disks take.
   *
   * @param syncNanos the usual time of a sync; up to twice that
   * @param slow the share of slow syncs
   * @param slowNanos how slow at most
   * @param journaled whether logs share a journal, as in a host of many groups
   */
  public record Disk(long syncNanos, double slow, long slowNanos, boolean journaled) {}

  /**
   * The requests of clients.
   *
   * @param clients the number of clients
   * @param keys the number of keys that they share
   * @param pauseNanos mean time between an answer and the next request
   * @param reads share of reads
   * @param sets share of compare-and-set
   * @param deletes share of deletes
   * @param valueBytesMax the longest value
   * @param port the client port
   */
  public record Workload(
      int clients,
      int keys,
      long pauseNanos,
      double reads,
      double sets,
      double deletes,
      int valueBytesMax,
      Port port) {}

  /**
   * The client port of every member.
   *
   * @param workers threads for long work; 0 if everything is done at once
   * @param workNanos the mean time such work takes
   * @param timeoutNanos after which a request is answered in any case
   * @param longBytes from here on a command or an answer is long
   * @param answersBytesMax for long answers that wait for a worker, together
   */
  public record Port(
      int workers, long workNanos, long timeoutNanos, int longBytes, int answersBytesMax) {
    /** A port that does everything at once. */
    static final Port IDLE = new Port(0, 0, 0, 0, 0);

    public boolean isIdle() {
      return workers == 0;
    }
  }

  /** Draws the plan of a seed. */
  public static Plan of(long seed) {
    return PlanDraw.of(seed);
  }

  /** The number of machines: the first members, then those that may be added. */
  public int machines() {
    return Math.max(configuration.voters().size(), membership.machines());
  }

  /** The members that a machine's process knows when it starts for the first time. */
  public Configuration began(long machine) {
    return configuration.isMember(machine) ? configuration : Configuration.NONE;
  }

  /**
   * Whether a member keeps no state. Not in runs with membership changes, where it could be the
   * only one left, and not with corrupted states, because its own cannot be compared.
   */
  public boolean isWitness(long machine) {
    return leadership.witness() == machine
        && !membership.any()
        && !faults.containsKey(Fault.BENT_STATE);
  }

  /**
   * How a node is set up.
   *
   * @param member the member that runs there now
   * @param initial the members that its cluster began with, as far as it knows
   * @param nodeSeed where its chance comes from
   */
  public NodeSettings settings(long machine, long member, Configuration initial, long nodeSeed) {
    Settings core = leadership.settings(consensus, machine);
    return new NodeSettings(
        member,
        initial,
        isWitness(machine) ? core.withPriority(0) : core,
        limits,
        snapshots,
        nodeSeed,
        8 << (seed & 3),
        Scrubbing.limits(this));
  }

  /** Whether disks may be damaged. */
  public boolean damages() {
    return Fault.DAMAGES.stream().anyMatch(faults::containsKey);
  }

  /** Whether logs share a journal; then damaged bytes in one file may be whole in another. */
  public boolean journals() {
    return disk.journaled() && !damages();
  }

  /** The election timeout, in nanoseconds. */
  public long electionNanos() {
    return consensus.electionTimeoutMillis() * MILLI;
  }

  /** The mean distance of a kind of fault that is chosen, in nanoseconds. */
  public long meanNanos(Fault fault) {
    return faults.getOrDefault(fault, Long.MAX_VALUE);
  }

  /** The same plan without some kinds of faults, and shorter. */
  public Plan reduced(List<Fault> without, long newSafetyNanos) {
    Map<Fault, Long> left = new TreeMap<>(faults);
    without.forEach(left::remove);
    return with(network, disk, workload, left, newSafetyNanos);
  }

  /** The same plan with one kind of fault rarer by a factor. */
  public Plan rarer(Fault fault, int times) {
    Map<Fault, Long> rarer = new TreeMap<>(faults);
    rarer.computeIfPresent(fault, (same, meanNanos) -> meanNanos * times);
    return with(network, disk, workload, rarer, safetyNanos);
  }

  /** The same plan with some kinds of faults more frequent by a factor, if it has them at all. */
  public Plan oftener(List<Fault> some, int times) {
    Map<Fault, Long> more = new TreeMap<>(faults);
    some.forEach(fault -> more.computeIfPresent(fault, (same, meanNanos) -> meanNanos / times));
    return with(network, disk, workload, more, safetyNanos);
  }

  /** The same plan with half as many clients. */
  public Plan fewerClients() {
    Workload fewer =
        new Workload(
            Math.max(1, workload.clients() / 2),
            workload.keys(),
            workload.pauseNanos(),
            workload.reads(),
            workload.sets(),
            workload.deletes(),
            workload.valueBytesMax(),
            workload.port());
    return with(network, disk, fewer, faults, safetyNanos);
  }

  /** The same plan with client ports that do everything at once. */
  public Plan idlePorts() {
    Workload same =
        new Workload(
            workload.clients(),
            workload.keys(),
            workload.pauseNanos(),
            workload.reads(),
            workload.sets(),
            workload.deletes(),
            workload.valueBytesMax(),
            Port.IDLE);
    return with(network, disk, same, faults, safetyNanos);
  }

  /** The same plan with a network and disks that do all they can. */
  public Plan smooth(boolean smoothNetwork, boolean smoothDisk) {
    Network best = Network.reliable(network.delayNanos());
    return with(
        smoothNetwork ? best : network,
        smoothDisk ? new Disk(disk.syncNanos(), 0, 0, disk.journaled()) : disk,
        workload,
        faults,
        safetyNanos);
  }

  /** The same plan with clocks that are right and threads that never wait for their turn. */
  public Plan steady() {
    return new Plan(
        seed,
        configuration,
        consensus,
        limits,
        snapshots,
        log,
        network,
        disk,
        workload,
        faults,
        leadership,
        membership,
        0,
        0,
        safetyNanos);
  }

  /** The same plan with members that change otherwise. */
  public Plan withMoves(MembershipPlan newMoves) {
    return new Plan(
        seed,
        configuration,
        consensus,
        limits,
        snapshots,
        log,
        network,
        disk,
        workload,
        faults,
        leadership,
        newMoves,
        clockSkew,
        turnDelayNanos,
        safetyNanos);
  }

  /** The same plan with the standard timeouts. */
  public Plan withShippedTimeouts() {
    Settings shipped =
        new Settings(
            Settings.STANDARD.electionTimeoutMillis(),
            Settings.STANDARD.heartbeatMillis(),
            consensus.commandBytesMax(),
            consensus.appendBytesMax(),
            consensus.windowBytesMax(),
            consensus.uncommittedBytesMax(),
            consensus.recentBytesMax(),
            consensus.readsMax());
    return new Plan(
        seed,
        configuration,
        shipped,
        limits,
        snapshots,
        log,
        network,
        disk,
        workload,
        faults,
        leadership,
        membership,
        clockSkew,
        turnDelayNanos,
        safetyNanos);
  }

  /** The same with other disks. */
  public Plan withDisk(Disk newDisk) {
    return with(network, newDisk, workload, faults, safetyNanos);
  }

  private Plan with(
      Network newNetwork,
      Disk newDisk,
      Workload newWorkload,
      Map<Fault, Long> newFaults,
      long newSafetyNanos) {
    return new Plan(
        seed,
        configuration,
        consensus,
        limits,
        snapshots,
        log,
        newNetwork,
        newDisk,
        newWorkload,
        newFaults,
        leadership,
        membership,
        clockSkew,
        turnDelayNanos,
        newSafetyNanos);
  }
}
