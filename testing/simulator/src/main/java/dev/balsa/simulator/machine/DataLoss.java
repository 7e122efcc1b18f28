package dev.balsa.simulator.machine;

import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.simulator.disk.Damage;
import dev.balsa.simulator.marks.SimMarks;

/** How the data directory of a machine is damaged or lost, and the way back (docs/server/repair.md). */
public final class DataLoss {
  /*
   * A process on an emptied or old directory may have forgotten votes and entries. Its peers
   * remember the directory that it should have, and refuse it for good. Then the process ends;
   * where members rejoin by themselves, it sets the data aside and asks to join as another member.
   * Nothing here decides that: both sides ask their Admission, see Handshakes.
   */
  private final World world;
  private final Machine machine;
  private final SimDataDirectory directory;

  DataLoss(World world, Machine machine, SimDataDirectory directory) {
    this.world = world;
    this.machine = machine;
    this.directory = directory;
  }

  private long member() {
    return directory.identity().memberId();
  }

  /**
   * Damages synced data of the disk.
   *
   * @return whether that was possible now
   */
  public boolean damage(Damage kind) {
    if (!directory.disk().damage(kind)) {
      return false;
    }
    world.trace(member(), "is damaged: " + kind);
    machine.rot().struck();
    hit();
    Incarnation process = machine.process();
    if (process != null) {
      process.readBack();
    }
    return true;
  }

  private void hit() {
    world.atlas().hit(member());
    world.checker().damaged(member());
  }

  /** Copies the durable data. */
  public SimDataDirectory.Backup backup() {
    return directory.backup();
  }

  /** The machine loses power, and an older copy of its data directory replaces the present one. */
  public void putBack(SimDataDirectory.Backup backup) {
    machine.cutPower();
    world.trace(
        member(), "has the directory of start " + backup.identity().bootCounter() + " put back");
    hit();
    directory.putBack(backup);
  }

  /** The machine loses power, and its data directory is gone. */
  public void wipe() {
    world.mark(SimMarks.WIPED);
    machine.cutPower();
    world.trace(member(), "has its data directory wiped");
    hit();
    if (directory.wipe()) {
      world.mark(SimMarks.WRONG_LIST);
    }
  }

  /** Whether its data directory is an old copy, or empty although it was not once. */
  public boolean isLost() {
    return directory.isIncomplete();
  }

  /**
   * Whether all other machines remember a later start of this directory than that of a copy, or any
   * start if the directory would be empty. If not, a peer could take the copy for the newest state,
   * which is a limit of what the members can know (docs/server/identity.md).
   */
  public boolean isRememberedSince(long bootCounter) {
    return world.machines().stream()
        .filter(other -> other != machine && !other.hasLeft() && !other.loss().isLost())
        .allMatch(other -> other.loss().remembers(member(), bootCounter));
  }

  private boolean remembers(long other, long bootCounter) {
    Incarnation process = machine.process();
    if (process != null && process.raft().configuration().votes(other)) {
      // It must not have forgotten a voter that it has met; another check looks for that.
      KnownPeer met = directory.met(other);
      return met != null && met.bootCounter() > bootCounter;
    }
    for (KnownPeer each : directory.known()) {
      if (each.memberId() == other) {
        return each.bootCounter() > bootCounter;
      }
    }
    return false;
  }

  /**
   * Damage that the machine has not met yet must not come up when all shall be well, and people
   * know which directories they have lost.
   */
  void heal() {
    if (directory.disk().damage() != null || isLost()) {
      machine.kill();
    }
    if (isLost()) {
      setAside();
    }
  }

  /** All data are set aside, and the next process here is another member. */
  void setAside() {
    long former = member();
    directory.setAside();
    world.mark(SimMarks.SET_ASIDE);
    world.trace(former, "sets its data aside; from now on here is " + MemberId.text(member()));
  }
}
