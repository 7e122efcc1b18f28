package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.balsa.core.Bytes;
import dev.balsa.core.RoleName;
import dev.balsa.core.safety.Violation;
import dev.balsa.page.challenge.Attempt;
import dev.balsa.page.challenge.Challenge;
import dev.balsa.page.challenge.LinkReplay;
import dev.balsa.page.challenge.Move;
import dev.balsa.playground.Lockstep;
import dev.balsa.playground.World;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.Sources;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests' class path has the shipped core; links are replayed on the weakened one. */
@FaultsTest
@CampaignPart("models")
final class ChallengesTest {
  private static final List<String> STUDENTS =
      IntStream.range(0, 12)
          .mapToObj(i -> (i == 0 ? "2021/CS.0" : "PES1UG20CS0") + (10 + i))
          .toList();

  private static URLClassLoader loader;
  private static BiFunction<String, String, List<String>> weakened;
  private static String version;

  @BeforeAll
  @SuppressWarnings("unchecked") // LinkReplay declares these type arguments.
  static void buildWeakenedCore(@TempDir Path work) throws Exception {
    WeakenedCore core = new WeakenedCore(Sources.root());
    Path jar = work.resolve("challenges.jar");
    core.writeJar(jar, work);
    version = core.version();
    loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null);
    weakened =
        (BiFunction<String, String, List<String>>)
            loader.loadClass(LinkReplay.class.getName()).getConstructor().newInstance();
  }

  @AfterAll
  static void close() throws IOException {
    loader.close();
  }

  @ParameterizedTest
  @EnumSource(Challenge.class)
  void modelSolutionBreaksOnlyWeakenedCore(Challenge challenge) {
    for (String student : STUDENTS) {
      String moves = challenge.solution(student);
      assertThat(weakened.apply(link(challenge, student, moves), student))
          .containsExactly(challenge.id(), "");
      Attempt shipped =
          Attempt.replay(challenge, student, true, Move.parse(moves, challenge.nodes()));
      assertThat(shipped.outcome()).as(shipped.detail()).isEqualTo(Attempt.Outcome.OPEN);
    }
  }

  @ParameterizedTest
  @EnumSource(Challenge.class)
  void modelSolutionNeedsItsLastMove(Challenge challenge) {
    String moves = challenge.solution("A1");
    assertThat(fault(challenge, moves.substring(0, moves.lastIndexOf(','))))
        .isEqualTo("the moves do not cause the failure");
  }

  @ParameterizedTest
  @EnumSource(value = Challenge.class, mode = EnumSource.Mode.EXCLUDE, names = "PRE_VOTE")
  void randomMovesNeverBreakTheShippedCore(Challenge challenge) {
    Random random = new Random(Seeds.FIRST);
    List<Move.Kind> kinds = new ArrayList<>(List.of(Move.Kind.values()));
    kinds.addAll(List.of(Move.Kind.STEP, Move.Kind.STEP, Move.Kind.TIMEOUT, Move.Kind.TIMEOUT));
    for (int run = Effort.choose(5, 5, 500); run > 0; run--) {
      Attempt attempt = new Attempt(challenge, "S" + run, false);
      for (int i = 0; i < Move.MOVES_MAX; i++) {
        int node = 1 + random.nextInt(challenge.nodes());
        int other = 1 + (node + random.nextInt(challenge.nodes() - 1)) % challenge.nodes();
        attempt.play(new Move(kinds.get(random.nextInt(kinds.size())), node, other, 1));
      }
      assertThat(attempt.outcome()).as(attempt.detail()).isEqualTo(Attempt.Outcome.OPEN);
    }
  }

  /** Changes the model solution at random, because drawn moves alone seldom come near a failure. */
  @ParameterizedTest
  @EnumSource(Challenge.class)
  void verdictAgreesWithTheOracleAfterEveryMove(Challenge challenge) throws Exception {
    Set<String> outcomes = new TreeSet<>();
    for (long seed : Seeds.take(Effort.choose(60, 60, 3_000)).toArray()) {
      Random random = new Random(seed * 1_000_003);
      List<String> moves = new ArrayList<>(List.of(challenge.solution("A1").split(",", -1)));
      for (int change = random.nextInt(1 << random.nextInt(6)); change > 0; change--) {
        moves.add(random.nextInt(moves.size() + 1), drawMove(random, challenge.nodes()));
        if (random.nextInt(8) == 0) {
          moves.remove(random.nextInt(moves.size()));
        }
      }
      for (int more = 0; more < 20; more++) {
        moves.add(drawMove(random, challenge.nodes()));
      }
      outcomes.add(checkedOutcome(challenge, String.join(",", moves)));
    }
    assertThat(outcomes).contains("OPEN", "BROKEN");
  }

  private static String drawMove(Random random, int nodes) {
    String[] kinds =
        ("step step step run run timeout-X timeout-X timeout-X write-X write-X read-X read-X heal"
                + " crash-X,restart-X isolate-X reconnect-X cut-X-Y drop-X-Y-1 delay-X-Y-1 crash-X restart-X")
            .split(" ", -1);
    int node = random.nextInt(nodes);
    int other = (node + random.nextInt(1, nodes)) % nodes;
    return kinds[random.nextInt(kinds.length)]
        .replace("X", "" + (node + 1))
        .replace("Y", "" + (other + 1));
  }

  /** Plays moves on the weakened core, and compares the verdict after each with the oracle's. */
  private static String checkedOutcome(Challenge challenge, String moves) throws Exception {
    Class<?> challenges = loader.loadClass(Challenge.class.getName());
    Class<?> attempts = loader.loadClass(Attempt.class.getName());
    Class<?> moveType = loader.loadClass(Move.class.getName());
    Object attempt =
        attempts
            .getConstructor(challenges, String.class, boolean.class)
            .newInstance(challenges.getField(challenge.name()).get(null), "A1", true);
    VerdictOracle oracle = new VerdictOracle();
    String outcome = "OPEN";
    Object parsed =
        moveType.getMethod("parse", String.class, int.class).invoke(null, moves, challenge.nodes());
    for (Object move : (List<?>) parsed) {
      attempts.getMethod("play", moveType).invoke(attempt, move);
      outcome = attempts.getMethod("outcome").invoke(attempt).toString();
      if (outcome.equals("HALTED")) {
        break;
      }
      oracle.read((String) attempts.getMethod("takeLines").invoke(attempt));
      assertThat(outcome)
          .as("at %s of %s", move, moves)
          .isEqualTo(oracle.isBroken(challenge.id()) ? "BROKEN" : "OPEN");
    }
    return outcome;
  }

  /** A is the first leader. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          write-A,step,isolate-A,timeout-B,run,read-A                               | OPEN
          write-A,step,isolate-A,timeout-B,run,read-B,read-A                        | BROKEN
          isolate-A,timeout-B,run,write-B,read-A                                    | OPEN
          isolate-A,timeout-B,run,write-B,step,crash-B,timeout-C,run,read-A         | OPEN
          write-A,write-A,write-A,write-A,write-A,write-A,write-A,run,\
          isolate-A,timeout-B,run,write-B,run,read-A | BROKEN
          """)
  void readIsStaleOnlyIfAClientCouldTell(String script, String outcome) throws Exception {
    Challenge challenge = Challenge.READ_CONFIRMATION;
    assertThat(checkedOutcome(challenge, withNodesOf(challenge, script))).isEqualTo(outcome);
  }

  @Test
  void entryThatIsCommittedAfterTheNextElectionIsLostToo() throws Exception {
    Challenge challenge = Challenge.ELECTION_RESTRICTION;
    String script =
        "cut-A-C,write-A,step,crash-B,restart-B,timeout-C,"
            + "delay-B-A-1,step,".repeat(4)
            + "step";
    assertThat(checkedOutcome(challenge, withNodesOf(challenge, script))).isEqualTo("BROKEN");
  }

  /** Finds the parts of the nodes in the model solution, whose first move isolates one of them. */
  private static String withNodesOf(Challenge challenge, String script) {
    String nodes = challenge.solution("A1").replaceAll("\\D", "");
    char first = nodes.charAt(0);
    char second = nodes.charAt(1);
    return challenge == Challenge.READ_CONFIRMATION
        ? assign(script, first, (char) ('1' + '2' + '3' - first - second))
        : assign(script, second, first);
  }

  @Test
  void linkOfTheReleasedPageKeepsItsCreditWithANote() {
    String link =
        "#break-raft/read-confirmation?student=&start=531943&core=3cbbad6b"
            + "&moves=write-3,step,isolate-3,timeout-1,run,read-3";
    assertThat(weakened.apply(link, ""))
        .hasSize(3)
        .endsWith("")
        .anyMatch(note -> note.contains("earlier version"));
    assertThat(weakened.apply(link.replace("3cbbad6b", version), "").getLast())
        .contains("do not cause");
    assertThat(weakened.apply(link.replace(",read-3", ""), "").getLast()).contains("do not cause");
    assertThat(weakened.apply(link.replace("read-3", "read-1,read-3"), ""))
        .containsExactly("read-confirmation", "");
  }

  @Test
  void leaderOfAnEarlierTermNeedsNoEntryOfALaterTerm() {
    // Node 2's vote for term 1 arrives after node 3 has won term 2 and committed an entry.
    List<Violation> violations = new ArrayList<>();
    Lockstep lockstep = new Lockstep(3, violations::add);
    World world = lockstep.world();
    lockstep.expireTimer(2);
    for (int round = 0; round < 3; round++) {
      lockstep.deliver();
    }
    assertThat(world.network().delay(1, 2, 1, 20 * Lockstep.ROUND_NANOS)).isTrue();
    assertThat(world.network().drop(3, 2, 1)).isTrue();
    world.cut(3, 2);
    lockstep.expireTimer(3);
    for (int round = 0; round < 30 && world.members().get(1).role() != RoleName.LEADER; round++) {
      lockstep.deliver();
    }
    assertThat(world.members().get(1).role()).isEqualTo(RoleName.LEADER);
    assertThat(world.committed().getLast().term()).isGreaterThan(world.members().get(1).term());
    assertThat(violations).isEmpty();
  }

  /** An attempt reports only violations of its goal, so this test checks every property. */
  @Test
  void randomRunsWithLongDelaysViolateNoProperty() {
    Seeds.take(Effort.choose(150, 150, 20_000))
        .forEach(seed -> {
          Random random = new Random(seed);
          Lockstep lockstep = new Lockstep(3, Violation::fail);
          World world = lockstep.world();
          for (int move = 0; move < 100; move++) {
            int node = 1 + random.nextInt(3);
            int other = 1 + (node + random.nextInt(2)) % 3;
            switch (random.nextInt(16)) {
              case 0, 1 -> lockstep.expireTimer(node);
              case 2, 3, 4, 5 ->
                  world
                      .network()
                      .delay(node, other, 1, random.nextLong(1, 30) * Lockstep.ROUND_NANOS);
              case 6 -> world.cut(node, other);
              case 7 -> {
                world.kill(node);
                world.start(node);
                world.heal();
              }
              case 8 -> world.propose(node, List.of(Bytes.utf8("move " + move)));
              default -> lockstep.deliver();
            }
            lockstep.settle();
          }
        });
  }

  @Test
  void rejectsFailureThatAlsoOccursWithRule() {
    // C becomes a candidate while the leader is away, and its higher term later deposes the leader.
    String model = Challenge.PRE_VOTE.solution("A1");
    char c = model.charAt("isolate-".length());
    char a = model.charAt(model.length() - "A,run".length());
    String moves = "isolate-A,timeout-C,step,step,isolate-C,step,heal,timeout-A,run,timeout-A,run,";
    assertThat(fault(Challenge.PRE_VOTE, assign(moves, a, c) + model))
        .isEqualTo("the moves cause the failure even with the rule");
  }

  @Test
  void cutDropsInFlightMessagesEvenIfRestoredImmediately() {
    String moves =
        Challenge.ONE_VOTE.solution("A1").replaceFirst("step", "isolate-1,isolate-2,heal,step");
    assertThat(fault(Challenge.ONE_VOTE, moves)).contains("do not cause");
  }

  @Test
  void readThatMissesOnlyNoOpIsNotStale() {
    String moves = Challenge.READ_CONFIRMATION.solution("A1").replaceAll("write-.,run,", "");
    assertThat(fault(Challenge.READ_CONFIRMATION, moves)).contains("do not cause");
  }

  @Test
  void rejectsCopiedLink() {
    Challenge challenge = Challenge.CURRENT_TERM_COMMIT;
    String moves = challenge.solution("A1");
    assertThat(weakened.apply(link(challenge, "A1", moves), "a1").getLast()).isEmpty();
    assertThat(weakened.apply(link(challenge, "A1", moves), "B2").getLast())
        .isEqualTo("the link was made for student A1");
    assertThat(weakened.apply(link(challenge, "A1", moves).replace("=A1", "=B2"), "B2").getLast())
        .isEqualTo("the link has another student's starting state");
    assertThat(weakened.apply(link(challenge, "a1", moves), "A1").getLast()).isEmpty();
    assertThat(weakened.apply(link(challenge, "B2", moves), "B2").getLast())
        .isEqualTo("the moves do not cause the failure");
  }

  @Test
  void anotherVersionOfTheCoreIsReplayedAndNamedOnFailure() {
    String link = link(Challenge.ONE_VOTE, "A1", Challenge.ONE_VOTE.solution("A1"));
    String old = link.replace(version, "00000000");
    assertThat(weakened.apply(old, "A1").getLast()).isEmpty();
    assertThat(weakened.apply(old.replace(",step", ""), "A1").getLast())
        .endsWith("the link was made with core 00000000, and this is " + version);
  }

  @Test
  void malformedLinksAreRejectedWithAReason() {
    assertThat(weakened.apply("#figure-8", "A1")).containsExactly("", "not a link to a solution");
    assertThat(weakened.apply(link(Challenge.ONE_VOTE, "A1", "").replace("one-", ""), "A1"))
        .containsExactly("", "the challenge is unknown");
    for (String move :
        List.of("crash-4", "crash-0", "crash", "cut-1-1", "step-1", "drop-1-2-x", ",")) {
      assertThat(fault(Challenge.ONE_VOTE, "step," + move)).isEqualTo("move 2 is malformed");
    }
    assertThat(fault(Challenge.ONE_VOTE, "step,".repeat(Move.MOVES_MAX))).contains("do not cause");
    assertThat(fault(Challenge.ONE_VOTE, "step,".repeat(Move.MOVES_MAX + 1)))
        .isEqualTo("there are more than 200 moves");
  }

  @Test
  void substitutionMustMatchExactlyOnce() {
    var substitution = new WeakenedCore.Substitution(Challenge.ONE_VOTE, "Voting", "a()", "b()");
    for (String source : List.of("c()", "a() + a()")) {
      assertThatIOException()
          .isThrownBy(() -> substitution.applyTo(source))
          .withMessageContaining("'one-vote' expects this text exactly once in Voting.java");
    }
  }

  private static String assign(String script, char a, char c) {
    char b = (char) ('1' + '2' + '3' - a - c);
    return script.replace('A', a).replace('B', b).replace('C', c);
  }

  private static String fault(Challenge challenge, String moves) {
    return weakened.apply(link(challenge, "A1", moves), "A1").getLast();
  }

  private static String link(Challenge challenge, String student, String moves) {
    return "http://127.0.0.1/#break-raft/%s?student=%s&start=%d&core=%s&moves=%s"
        .formatted(challenge.id(), student, challenge.startId(student), version, moves);
  }
}
