package dev.balsa.simulator.machine;

import dev.balsa.core.Configuration;
import dev.balsa.core.Recovered;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.simulator.disk.Inode;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.disk.SimDisk;
import dev.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a machine: a log, an identity, and the known peers. If it is lost, another
 * one takes its place, and with it another member: a voter is a directory, not only a number.
 */
public final class SimDataDirectory {
  /** A copy of a data directory. */
  public record Backup(Identity identity, List<KnownPeer> known, Map<String, Inode> files) {}

  private static final long CLUSTER = 0xba15a;

  /** One wiped directory in this many is started with another list of members than before. */
  private static final int WRONG_LIST_ONE_IN = 3;

  private final long machine;
  private final SeededRandom random;
  private final SeededRandom lives;
  private final boolean mayRot;
  private final Plan plan;
  private Configuration initial;
  private Identity identity;
  private List<KnownPeer> known = List.of();
  private final Map<Long, KnownPeer> met = new TreeMap<>();
  private SimDisk disk;
  private LogSettings logSettings;
  private boolean incomplete;
  private boolean blank;
  private int successions;
  private int copies;

  /** The first directory of a machine. */
  SimDataDirectory(Plan plan, long machine, SeededRandom random) {
    this.machine = machine;
    this.random = random;
    this.lives = random.fork("lives");
    this.plan = plan;
    this.mayRot = plan.damages();
    this.initial = plan.began(machine);
    this.identity = blank(machine);
    this.disk = blankDisk(random.fork("disk"));
    this.logSettings = plan.log().withOwner(random.next());
  }

  private Identity blank(long member) {
    Bootstrap bootstrap =
        initial.isNone() ? Bootstrap.JOINING : Bootstrap.of(CLUSTER, initial.voters());
    return new Identity(CLUSTER, member, lives.next(), 0, List.of(), bootstrap.id());
  }

  private SimDisk blankDisk(SeededRandom own) {
    SimDisk made = new SimDisk(own);
    if (mayRot) {
      made.mayRot();
    }
    return made;
  }

  /** The identity of the process that runs on it. */
  Identity identity() {
    return identity;
  }

  /** The members that the cluster began with, as they were written down at the first start. */
  Configuration initial() {
    return initial;
  }

  /** Its member has been let into a cluster. */
  void joined(long bootstrapId) {
    identity = identity.in(bootstrapId);
  }

  /** The known peers. */
  List<KnownPeer> known() {
    return known;
  }

  /** Remembers other members as they are now. */
  void remember(List<KnownPeer> others) {
    known = others;
    others.forEach(each -> met.put(each.memberId(), each));
  }

  /**
   * The record of another member that its process has met, though it may have forgotten it; or
   * null.
   */
  @Nullable KnownPeer met(long member) {
    return met.get(member);
  }

  SimDisk disk() {
    return disk;
  }

  /** The bounds of the log in it. */
  LogSettings logSettings() {
    return logSettings;
  }

  /** A copy of its identity and its known peers, without the log. */
  SimDataDirectory copy() {
    SimDataDirectory copy = new SimDataDirectory(plan, machine, random.fork("copy", ++copies));
    copy.identity = identity;
    copy.known = known;
    return copy;
  }

  /** It is started once more. */
  void starts() {
    met.clear();
    remember(known);
    List<Long> all = new ArrayList<>(identity.lives());
    all.addFirst(lives.next() | 1);
    identity =
        new Identity(
            CLUSTER,
            identity.memberId(),
            identity.directoryId(),
            identity.bootCounter() + 1,
            all.subList(0, Math.min(all.size(), Identity.LIVES_MAX)),
            identity.bootstrapId());
  }

  /** The log was opened. */
  void opened(Recovered recovered) {
    blank = recovered.lastIndex() == 0 && known.isEmpty();
  }

  /** Whether there was nothing when it was opened, and no other member was known. */
  boolean wasBlank() {
    return blank;
  }

  /** Copies the durable data. */
  Backup backup() {
    return new Backup(identity, known, disk.backup());
  }

  /** Replaces the data by an older copy. */
  void putBack(Backup backup) {
    identity = backup.identity();
    known = backup.known();
    disk.putBack(backup.files());
    incomplete = true;
  }

  /**
   * Removes all data. The next process here believes that it is the first, and that the cluster
   * begins with the members in its list, which may differ from the earlier one.
   *
   * @return whether it is
   */
  boolean wipe() {
    initial = plan.began(machine);
    boolean wrong = !initial.isNone() && lives.below(WRONG_LIST_ONE_IN) == 0;
    if (wrong) {
      List<Long> fewer = new ArrayList<>(initial.voters());
      fewer.remove(fewer.getFirst() == machine ? fewer.getLast() : fewer.getFirst());
      initial = new Configuration(fewer);
    }
    putBack(new Backup(blank(machine), List.of(), Map.of()));
    return wrong;
  }

  /** Whether it is an old copy, or empty although it was not once. */
  boolean isIncomplete() {
    return incomplete;
  }

  /**
   * Sets all data aside; the next process here is a replacement. That {@code LostPast} may break
   * off anywhere and be repeated is tested in the log, on real files.
   */
  void setAside() {
    successions++;
    SeededRandom own = random.fork("succession", successions);
    initial = Configuration.NONE;
    identity = blank(MemberId.successor(machine, own::next));
    known = List.of();
    disk = blankDisk(own.fork("disk"));
    logSettings = logSettings.withOwner(own.next());
    incomplete = false;
  }
}
