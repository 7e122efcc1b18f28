package dev.balsa.node.admission;

import static dev.balsa.node.admission.RefusalReason.BOOT_COUNTER_BACK;
import static dev.balsa.node.admission.RefusalReason.DIRECTORY_CHANGED;
import static dev.balsa.node.admission.RefusalReason.SECOND_LIFE;

import dev.balsa.core.Configuration;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.admission.Verdict.AskFormer;
import dev.balsa.node.admission.Verdict.Refuse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The data directories of the known peers, and the rules that recognise a changed, old or copied
 * one.
 */
final class KnownPeers {
  /*
   * docs/server/identity.md explains the rules. Three of them protect safety. An emptied directory under
   * an old member id has forgotten its vote and its acknowledgements (checked by directory id). So
   * has an old copy that was put back (boot counter). Of two copies that both run, only one can be
   * right (incarnations). The rules hold only while the directory is remembered. So voters, and
   * the voters before the last change, which may be undone, always keep their places; the other
   * peers share the rest.
   */

  /** Peers remembered while the process runs; the data directory has fewer places. */
  static final int MET_MAX = 100;

  /** The voters of a group, and those before the last change. */
  private record Voters(List<Long> now, List<Long> before) {
    static final Voters NONE = new Voters(List.of(), List.of());
  }

  private final int places;
  private final List<KnownPeer> atStart;
  private final LinkedHashMap<Long, KnownPeer> met = new LinkedHashMap<>();
  private final TreeMap<Long, Voters> groups = new TreeMap<>();

  /**
   * Begins with the peers that the data directory remembers.
   *
   * @param places number of peers that the data directory can keep
   */
  KnownPeers(List<KnownPeer> atStart, int places) {
    this.places = places;
    this.atStart = List.copyOf(atStart);
    atStart.forEach(each -> met.put(each.memberId(), each));
  }

  /**
   * The member that had a data directory when this process started, or 0. A peer that was first met
   * later may be a stranger, so its refusal proves nothing about this member.
   */
  long memberAtStart(long directoryId) {
    for (KnownPeer each : atStart) {
      if (each.directoryId() == directoryId) {
        return each.memberId();
      }
    }
    return 0;
  }

  /** Sets the newest configuration of a group. */
  void configured(long group, Configuration newest) {
    List<Long> now = newest.electorate();
    Voters last = groups.getOrDefault(group, Voters.NONE);
    if (newest.isNone()) {
      groups.remove(group);
    } else if (!now.equals(last.now())) {
      groups.put(group, new Voters(now, last.now()));
    }
  }

  /** The peers that the data directory must keep, the earliest met first. */
  List<KnownPeer> kept() {
    return mostNeeded(places);
  }

  private List<KnownPeer> mostNeeded(int most) {
    List<KnownPeer> kept = new ArrayList<>(met.values());
    for (int need = 0; kept.size() > most; need++) {
      for (int i = 0; i < kept.size() && kept.size() > most; ) {
        if (need(kept.get(i).memberId()) <= need) {
          kept.remove(i);
        } else {
          i++;
        }
      }
    }
    return List.copyOf(kept);
  }

  /** 2 for a voter, 1 for a voter before the last change, else 0. */
  private int need(long member) {
    int need = 0;
    for (Voters voters : groups.values()) {
      if (voters.now().contains(member)) {
        return 2;
      }
      need = voters.before().contains(member) ? 1 : need;
    }
    return need;
  }

  /** Whether a member has been started again since it was last met. */
  boolean hasRestarted(Identity other) {
    KnownPeer before = met.get(other.memberId());
    return before != null && other.bootCounter() > before.bootCounter();
  }

  /** Remembers the data directory of a member that has not connected, unless it is known. */
  void learn(KnownPeer peer) {
    met.putIfAbsent(peer.memberId(), peer);
  }

  /** Remembers the present identity of a member. */
  void remember(Identity other) {
    KnownPeer now = other.knownPeer();
    if (!now.equals(met.get(other.memberId()))) {
      met.remove(other.memberId());
      met.put(other.memberId(), now);
    }
    if (met.size() > MET_MAX) {
      List<KnownPeer> kept = mostNeeded(MET_MAX);
      met.clear();
      kept.forEach(each -> met.put(each.memberId(), each));
    }
  }

  /** The objection to a member, or null if its directory is the known one, or the member is new. */
  @Nullable Verdict objection(Identity other, Former former) {
    KnownPeer before = met.get(other.memberId());
    if (before == null) {
      return null;
    }
    if (before.directoryId() != other.directoryId()) {
      return Refuse.of(
          DIRECTORY_CHANGED,
          "data directory id of member " + MemberId.text(other.memberId()),
          Admission.hex(before.directoryId()),
          Admission.hex(other.directoryId()),
          "its old data directory was replaced; an emptied directory must join as a new member");
    }
    if (other.bootCounter() < before.bootCounter()) {
      return Refuse.of(
          BOOT_COUNTER_BACK,
          "boot counter of member " + MemberId.text(other.memberId()) + " of at least",
          before.bootCounter(),
          other.bootCounter(),
          "an older copy of its data directory was put back, which has forgotten votes; it must"
              + " join as a new member");
    }
    return secondLife(before, other, former);
  }

  /** Of a data directory and its copy only one may run. */
  private static @Nullable Verdict secondLife(KnownPeer before, Identity other, Former former) {
    long life = other.lifeAt(before.bootCounter());
    boolean another = life != 0 && before.life() != 0 && life != before.life();
    boolean later = former.bootCounter() != 0 && former.bootCounter() < other.bootCounter();
    if (!another && later && former.sign() == Former.Sign.AWAITED) {
      return new AskFormer(
          former.bootCounter(),
          "member "
              + MemberId.text(other.memberId())
              + " is still connected from its start "
              + before.bootCounter()
              + ", which is being asked whether it lives; start "
              + other.bootCounter()
              + " is let in once it is gone");
    }
    if (another || (later && former.sign() == Former.Sign.GIVEN)) {
      return Refuse.of(
          SECOND_LIFE,
          "the life of member " + MemberId.text(other.memberId()) + " that began with start",
          before.bootCounter(),
          another ? "another one" : "start " + other.bootCounter() + " while that one lives",
          "a copy of its data directory was started, of which only one can be believed; it must"
              + " join as a new member");
    }
    return null;
  }
}
