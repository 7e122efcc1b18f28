package dev.balsa.simulator.machine;

import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.admission.Admission;
import dev.balsa.node.admission.Certified;
import dev.balsa.node.admission.Former;
import dev.balsa.node.admission.Hello;
import dev.balsa.node.admission.RefusalReason;
import dev.balsa.node.admission.Verdict;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.marks.SimMarks;
import dev.balsa.simulator.plan.Plan;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Establishes connections as the transport does: each side sends its identity, consults its {@link
 * Admission} and acts on the verdict. This class adds no admission rules.
 */
public final class Handshakes {
  private static final long GROUP = 0;
  private static final int PORT = 1;

  private final World world;
  private final SeededRandom random;

  Handshakes(World world, SeededRandom random) {
    this.world = world;
    this.random = random;
  }

  /** Creates the {@link Admission} of a new process, with all machines in its member list. */
  Admission admission(SimDataDirectory directory) {
    Map<Long, InetSocketAddress> addresses = new TreeMap<>();
    for (long machine = 1; machine <= world.plan().machines(); machine++) {
      addresses.put(machine, InetSocketAddress.createUnresolved(host(machine), PORT));
    }
    return new Admission(
        directory.identity(), GROUP, addresses, directory.known(), places(world.plan()));
  }

  /** Returns the known-peer limit: above the number of voters, but below that of replacements. */
  private static int places(Plan plan) {
    return Math.min(plan.machines() + 1, KnownPeer.MAX);
  }

  private static String host(long member) {
    return "machine" + MemberId.number(member);
  }

  /** Applies a new configuration, replacing its random addresses with reachable ones. */
  void configured(Admission admission, Configuration newest) {
    Configuration reachable =
        new Configuration(
            newest.voters(),
            newest.outgoing(),
            newest.learners(),
            newest.next(),
            newest.members().stream()
                .map(member -> new Address(member, host(member) + ":" + PORT))
                .toList());
    admission.configured(GROUP, reachable);
  }

  /**
   * Connects one process to another.
   *
   * @return whether each side admitted the other
   */
  boolean dial(Incarnation from, Incarnation to) {
    long dialled = idOf(from.transport().admission(), to.machine());
    if (dialled == 0) {
      return false;
    }
    long now = world.nowNanos();
    Hello hello = from.transport().admission().hello(dialled);
    Verdict verdict =
        to.transport().admission().judge(hello, Certified.NOT_ASKED, Former.NONE, now);
    if (!carriesOut(to, from, hello.identity(), verdict)) {
      return false;
    }
    Hello welcome = to.transport().admission().hello(from.machine().member());
    Verdict answer =
        from.transport()
            .admission()
            .judgeAnswer(dialled, welcome, Certified.NOT_ASKED, Former.NONE, now);
    return carriesOut(from, to, welcome.identity(), answer);
  }

  /**
   * Starts a clone of a running process's data directory and connects it to the other members.
   * Those connected to the original must detect that the original is still running.
   */
  public void copyDials(Incarnation original) {
    SimDataDirectory copy = original.machine().directory().copy();
    copy.starts();
    Admission dialling = admission(copy);
    for (Machine other : world.machines()) {
      Incarnation judge = other.process();
      if (judge != null && world.network().isAlive(original, judge)) {
        Hello hello = dialling.hello(other.member());
        long former = original.machine().directory().identity().bootCounter();
        Verdict verdict = judge(judge, hello, new Former(former, Former.Sign.AWAITED));
        if (verdict instanceof Verdict.AskFormer) {
          verdict = judge(judge, hello, new Former(former, Former.Sign.GIVEN));
        }
        if (!(verdict instanceof Verdict.Refuse)) {
          throw new BrokenProperty(
              "a cloned data directory is rejected",
              "member " + other.member() + " admits a clone of " + hello.identity());
        }
        world.mark(SimMarks.COPY_REFUSED);
      }
    }
  }

  private Verdict judge(Incarnation judge, Hello hello, Former former) {
    return judge
        .transport()
        .admission()
        .judge(hello, Certified.NOT_ASKED, former, world.nowNanos());
  }

  /** Returns the ID of the member that a process expects on a machine, or 0 if there is none. */
  private static long idOf(Admission admission, Machine machine) {
    Map<Long, InetSocketAddress> peers = admission.peers();
    if (peers.containsKey(machine.member())) {
      return machine.member();
    }
    String host = host(machine.id());
    for (Map.Entry<Long, InetSocketAddress> each : peers.entrySet()) {
      if (each.getValue().getHostString().equals(host)) {
        return each.getKey();
      }
    }
    return 0;
  }

  private boolean carriesOut(
      Incarnation judge, Incarnation judged, Identity identity, Verdict verdict) {
    return switch (verdict) {
      case Verdict.Admit admit -> {
        remember(judge);
        if (admit.asksToJoin()) {
          world.mark(SimMarks.PROVISIONAL);
          asksToJoin(judge, identity);
          askAgainLater(judge);
        }
        yield true;
      }
      case Verdict.AskFormer ask -> false;
      case Verdict.Refuse refuse -> {
        if (refuse.reason() == RefusalReason.OTHER_BEGINNING) {
          world.mark(SimMarks.OTHER_BEGINNING);
        }
        if (refuse.asksToJoin()) {
          asksToJoin(judge, identity);
        }
        refused(judged, refuse.reason(), judge.machine().directory().identity().directoryId());
        yield false;
      }
    };
  }

  /** Stores the known peers of an {@link Admission} in the data directory of its process. */
  void remember(Incarnation process) {
    Admission admission = process.transport().admission();
    SimDataDirectory directory = process.machine().directory();
    List<KnownPeer> known = admission.known();
    if (known.size() == directory.known().size() && !ids(known).equals(ids(directory.known()))) {
      world.mark(SimMarks.PLACE_MADE);
    }
    directory.remember(known);
    check(process.transport().newest(), directory);
    directory.joined(admission.bootstrapId());
  }

  private static void check(Configuration newest, SimDataDirectory directory) {
    Set<Long> kept = ids(directory.known());
    for (long voter : newest.electorate()) {
      if (directory.met(voter) != null
          && !kept.contains(voter)
          && !newest.electorate().containsAll(kept)) {
        throw new BrokenProperty(
            "a known voter is never forgotten",
            "member "
                + directory.identity().memberId()
                + " has records of "
                + kept
                + ", but from "
                + newest
                + " it has forgotten "
                + voter);
      }
    }
  }

  private static Set<Long> ids(List<KnownPeer> known) {
    return known.stream().map(KnownPeer::memberId).collect(Collectors.toSet());
  }

  private void refused(Incarnation process, RefusalReason reason, long by) {
    boolean blank = process.machine().directory().wasBlank() && world.plan().membership().rejoins();
    if (process.transport().admission().refused(reason, by) != null
        || (blank && reason.tellsOfAnotherDirectory())) {
      world.mark(SimMarks.OLD_DIRECTORY_REFUSED);
      world.trace(process.machine().member(), "is permanently rejected: " + reason);
      if (!process.machine().loss().isLost()) {
        throw new BrokenProperty(
            "only a member that lost data is permanently rejected",
            "member " + process.machine().member() + " has not lost data: " + reason);
      }
      process.machine().retire();
    }
  }

  private void asksToJoin(Incarnation judge, Identity successor) {
    if (judge.machine().pausedUntilNanos() <= world.nowNanos()) {
      world.mark(SimMarks.KNOCKED);
      judge.transport().replacementHandler().joinRequested(successor.memberId());
    }
  }

  /** Repeats the join request for as long as the peer remains provisional. */
  private void askAgainLater(Incarnation judge) {
    long electionNanos = world.plan().electionNanos();
    world.at(
        world.nowNanos() + random.between(electionNanos / 2, 2 * electionNanos),
        () -> {
          if (judge.equals(judge.machine().process())) {
            var again =
                judge.transport().admission().joinRequests(world.nowNanos(), electionNanos / 2);
            again.forEach(each -> asksToJoin(judge, each));
            if (!again.isEmpty()) {
              askAgainLater(judge);
            }
          }
        });
  }
}
