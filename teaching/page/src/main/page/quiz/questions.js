/* The quiz questions. Each has a scenario in which the real core demonstrates the answer, as its `run` text describes. */
import { configurationOf, entryAt, leaderOf, membersOf } from '../model.js';
import { questionTexts } from './texts-questions.js';
import {
  aLeaderIsElected, all, countOf, crashLeader, cutOff, everyNode, everyoneHas, followersOf, has, heal, isOnDisk, kill, leaderHas,
  lunchIs, lunchOf, millisPass, nothing, settled, start, startAll, writes,
} from '../scenario.js';

/* The page is joined into one script, so these building blocks stay out of the top-level scope. */
function buildProofs() {
  /** Longer than any election timeout. */
  const TIMEOUT_MILLIS = 320;
  /** A command of this size fills an AppendEntries request, so the entry after it travels separately. */
  const FULL_MESSAGE_BYTES = 1000;
  /** Longer than a heartbeat takes to be sent and to arrive. */
  const STALL_MILLIS = 100;
  const STALLS_MAX = 20;
  const UNCOMMITTED = ['pho', 'dal', 'pie', 'ham', 'egg', 'bun'];

  const wait = millis => [nothing, millisPass(millis)];
  const settle = [nothing, settled];
  const commit = value => [writes(value), state => settled(state) && everyoneHas(value)(state)];
  const withValue = [settle, commit('soup')];
  const followers = (state, count) => followersOf(state).slice(0, count);
  const crashFollowers = count => state => kill(followers(state, count).map(id => state.members[id]));
  const isolateLeader = companions => state => cutOff(state, [leaderOf(state).id, ...followers(state, companions)]);
  const pause = (ids, millis) => ids.map(one => ({ what: 'pause', one, two: millis }));
  const pausedNode = state => membersOf(state).find(member => member.paused);
  const isReplaced = state => !leaderOf(state).paused && countOf(state, member => member.commit === leaderOf(state).last) === 4;
  const extendPause = state => pause([pausedNode(state).id], STALL_MILLIS);
  /* An election can take several rounds, so the pause is extended until the successor has committed an entry. */
  const stallLeader = [
    [state => pause([leaderOf(state).id], STALL_MILLIS), millisPass(1)],
    ...Array(STALLS_MAX).fill([
      state => isReplaced(state) ? [] : extendPause(state), (state, progress) => isReplaced(state) || millisPass(STALL_MILLIS - 10)(state, progress),
    ]),
  ];
  const resume = [nothing, state => !pausedNode(state) && settled(state)];
  const writeMany = state => UNCOMMITTED.flatMap(value => writes(value)(state));
  const isRejected = (state, { news }) => news.some(line => line.kind === 'refused');
  const isApplied = value => member => lunchOf(member) === value;
  const nodesApplied = (value, count) => state => countOf(state, isApplied(value)) === count;
  const isJointConfiguration = state => configurationOf(state)?.outgoing.length > 0;
  const allCandidates = [all('pause', { two: TIMEOUT_MILLIS }), state => everyNode(state, member => member.role === 'candidate')];
  const sameLeader = (state, before) => leaderOf(state).id === leaderOf(before).id && leaderOf(state).term === leaderOf(before).term;
  const oldLeaderFollows = (state, before) => {
    const { running, role, term } = state.members[leaderOf(before).id];
    return running && role === 'follower' && term > leaderOf(before).term;
  };
  const votersForLeader = state => membersOf(state).filter(member => member.role === 'follower' && member.vote === leaderOf(state).id);

  return {
    'random-timeouts': {
      play: [settle],
      holds: (state, before) => leaderOf(state) && new Set(membersOf(before).map(member => member.deadline)).size > 1,
    },
    'heartbeats': { before: [settle], play: [wait(TIMEOUT_MILLIS)], holds: sameLeader },
    'split-vote': {
      before: [allCandidates],
      play: [[nothing, aLeaderIsElected], settle],
      holds: (state, before) => everyNode(before, member => member.term < leaderOf(state).term),
    },
    'term-number': {
      before: [settle],
      play: [
        [state => [...isolateLeader(0)(state), ...pause(followersOf(state), TIMEOUT_MILLIS)],
          state => countOf(state, member => member.role === 'candidate') === 4],
        [heal, aLeaderIsElected],
        settle,
      ],
      /* Each leader appends one no-op entry. */
      holds: (state, before) => leaderOf(state).term >= leaderOf(before).term + 2 && leaderOf(state).last === leaderOf(before).last + 1,
    },
    'persistent-vote': {
      before: [settle],
      play: [
        [state => votersForLeader(state).map(member => ({ what: 'power', one: member.id })), millisPass(20)],
        [startAll, millisPass(40)],
      ],
      holds: (state, before) => votersForLeader(before).length >= 2 && votersForLeader(before).every(({ id, term, vote }) =>
        state.members[id].running && state.members[id].term === term && state.members[id].vote === vote),
    },
    'lone-node': {
      members: 3,
      before: [[state => kill(membersOf(state).slice(1)), millisPass(5)]],
      play: [wait(2 * TIMEOUT_MILLIS), [state => start([state.members[2]]), aLeaderIsElected], settle],
      holds: state => leaderOf(state) && !state.members[3].running,
    },
    'higher-term': {
      before: withValue,
      /* Without the cut, the RequestVote messages that waited for the old leader would depose it. */
      play: [[isolateLeader(0), millisPass(1)], ...stallLeader, [state => [...heal(), ...extendPause(state)], millisPass(1)], resume],
      holds: oldLeaderFollows,
    },
    'leader-restarts': {
      before: withValue,
      play: [[crashLeader, aLeaderIsElected], commit('pizza'), [startAll, nodesApplied('pizza', 5)]],
      holds: oldLeaderFollows,
    },
    'four-nodes': {
      members: 4,
      before: [settle],
      play: [
        [crashFollowers(1), millisPass(20)],
        commit('soup'),
        [crashFollowers(1), millisPass(20)],
        [writes('pizza'), millisPass(TIMEOUT_MILLIS)],
      ],
      holds: state => countOf(state, has('pizza')) === 2 && nodesApplied('pizza', 0)(state),
    },
    'two-failures': { before: [settle], play: [[crashFollowers(2), millisPass(30)], commit('soup')], holds: nodesApplied('soup', 3) },
    'three-groups': {
      members: 9,
      before: [settle],
      play: [
        [state => [...cutOff(state, [1, 2, 3]), ...cutOff(state, [4, 5, 6]), ...writes('soup')(state)], state => !leaderOf(state)],
        wait(TIMEOUT_MILLIS),
      ],
      holds: state => !leaderOf(state) && countOf(state, has('soup')) === 3 && nodesApplied('soup', 0)(state),
    },
    'when-committed': {
      before: [settle],
      play: [[state => [...pause(followers(state, 2), 120), ...writes('soup')(state)], leaderHas('soup')]],
      holds: state => countOf(state, isOnDisk('soup')) === 3 && countOf(state, has('soup')) === 3,
    },
    'learning-commit': {
      before: [settle],
      play: [[writes('soup'), state => leaderHas('soup')(state) && nodesApplied('soup', 1)(state)], [nothing, everyoneHas('soup')]],
      holds: nodesApplied('soup', 5),
    },
    'write-to-follower': {
      before: withValue,
      play: [[state => [lunchIs(followersOf(state)[0], 'pizza')], isRejected], wait(40)],
      holds: state => countOf(state, has('pizza')) === 0,
    },
    'why-a-log': {
      before: [...withValue, [crashFollowers(1), millisPass(20)], commit('pizza'), commit('tacos')],
      play: [[startAll, nodesApplied('tacos', 5)]],
      holds: (state, before) => countOf(before, has('pizza')) === 4 && everyNode(state, has('pizza')),
    },
    'log-matching': {
      before: [settle],
      play: [
        [state => [...isolateLeader(1)(state), ...writes('soup')(state)], state => countOf(state, isOnDisk('soup')) === 2],
        [state => [...isolateLeader(0)(state), ...writes('pizza')(state)], millisPass(20)],
      ],
      holds: state => {
        const [one, other] = membersOf(state).filter(has('soup'));
        const matchAt = index => JSON.stringify(entryAt(one, index)) === JSON.stringify(entryAt(other, index));
        return matchAt(1) && matchAt(2) && !matchAt(3) && everyNode(state, member => member.commit === 1);
      },
    },
    'conflicting-entries': {
      before: [
        settle,
        [state => [...isolateLeader(0)(state), ...writeMany(state)], aLeaderIsElected],
        [writes('soup'), nodesApplied('soup', 4)],
      ],
      play: [wait(30), [heal, settled]],
      holds: (state, before) => UNCOMMITTED.every(value => countOf(before, has(value)) === 1 && countOf(state, has(value)) === 0)
        && nodesApplied('soup', 5)(state),
    },
    'minority-leader': {
      before: [settle],
      play: [
        [state => [...isolateLeader(1)(state), ...writes('soup')(state)], state => countOf(state, isOnDisk('soup')) === 2],
        [nothing, aLeaderIsElected],
        [writes('pizza'), nodesApplied('pizza', 3)],
        [heal, settled],
      ],
      holds: state => countOf(state, has('soup')) === 0 && nodesApplied('pizza', 5)(state),
    },
    'leader-completeness': {
      before: [settle, [state => [...cutOff(state, followers(state, 2)), ...writes('soup')(state)], nodesApplied('soup', 3)]],
      play: [[state => [...crashLeader(state), ...heal()], aLeaderIsElected], settle],
      holds: (state, before) => countOf(before, has('soup')) === 3 && has('soup')(before.members[leaderOf(state).id]),
    },
    'up-to-date': {
      before: [
        settle,
        [state => [...isolateLeader(0)(state), ...writeMany(state)], aLeaderIsElected],
        [writes('soup'), nodesApplied('soup', 4)],
        [writes('pizza'), nodesApplied('pizza', 4)],
        [state => kill([leaderOf(state), membersOf(state).find(member => has('soup')(member) && member !== leaderOf(state))]),
          millisPass(20)],
      ],
      play: [[heal, aLeaderIsElected]],
      holds: (state, before) => {
        const longest = membersOf(before).find(has(UNCOMMITTED[0]));
        const { id } = leaderOf(state);
        return longest.last === 7 && before.members[id].last === 4 && state.members[longest.id].vote === id;
      },
    },
    'figure-8': {
      before: [
        settle,
        [isolateLeader(1), millisPass(1)],
        [state => writes('soup')(state).map(write => ({ ...write, two: FULL_MESSAGE_BYTES })), state => countOf(state, has('soup')) === 2],
        [crashLeader, aLeaderIsElected],
        [isolateLeader(0), millisPass(1)],
        [writes('pizza'), millisPass(20)],
        [state => [...crashLeader(state), ...heal(), ...start(membersOf(state).filter(has('soup')))], aLeaderIsElected],
        [nothing, state => countOf(state, isOnDisk('soup')) >= 3],
      ],
      play: [
        [state => kill(membersOf(state).filter(member => member.log.at(-1)?.term === leaderOf(state).term)), millisPass(30)],
        [state => start(membersOf(state).filter(has('pizza'))), state => leaderHas('pizza')(state) && settled(state)],
        [startAll, settled],
      ],
      holds: state => nodesApplied('pizza', 5)(state) && countOf(state, has('soup')) === 0,
    },
    'no-op': {
      before: [settle, [writes('soup'), state => countOf(state, has('soup')) === 5]],
      play: [[crashLeader, aLeaderIsElected], settle],
      holds: (state, before) => nodesApplied('soup', 0)(before) && leaderHas('soup')(state) && leaderOf(state).log.at(-1).text === '',
    },
    'power-failure': {
      before: [settle],
      play: [[writes('soup'), leaderHas('soup')], [all('power'), millisPass(30)], [startAll, aLeaderIsElected], settle],
      holds: nodesApplied('soup', 5),
    },
    'timing': {
      before: withValue,
      play: [...stallLeader, resume, ...stallLeader, resume],
      holds: (state, before) => leaderOf(state).term >= leaderOf(before).term + 2 && nodesApplied('soup', 5)(state),
    },
    'lost-response': {
      before: [settle],
      play: [
        [writes('soup'), state => countOf(state, has('soup')) === 5 && nodesApplied('soup', 0)(state)],
        [crashLeader, aLeaderIsElected],
        settle,
        [state => [...isolateLeader(0)(state), ...writes('pizza')(state)], state => countOf(state, isOnDisk('pizza')) === 1],
        [state => [...crashLeader(state), ...heal()], aLeaderIsElected],
        settle,
        [startAll, settled],
      ],
      holds: state => nodesApplied('soup', 5)(state) && countOf(state, has('pizza')) === 0,
    },
    'follower-read': {
      before: withValue,
      play: [[state => cutOff(state, followers(state, 1)), millisPass(20)], [writes('pizza'), nodesApplied('pizza', 4)]],
      holds: state => countOf(state, member => member.running && isApplied('soup')(member)) === 1,
    },
    'leader-read': {
      before: withValue,
      play: [[isolateLeader(0), millisPass(20)], [state => [{ what: 'read', one: leaderOf(state).id }], isRejected]],
      holds: (state, before) => state.members[leaderOf(before).id].role !== 'leader',
    },
    'snapshot': {
      before: [...withValue, [crashFollowers(1), millisPass(20)], commit('pizza'), commit('tacos'), commit('curry')],
      play: [
        [state => membersOf(state).filter(member => member.running).map(member => ({ what: 'snapshot', one: member.id })),
          state => countOf(state, member => member.snapshot > 0) === 4],
        wait(20),
        [startAll, state => everyNode(state, member => member.snapshot > 0) && settled(state)],
      ],
      holds: state => nodesApplied('curry', 5)(state) && countOf(state, has('pizza')) === 0,
    },
    'joint-consensus': {
      members: 3,
      before: withValue,
      play: [
        [() => [{ what: 'join' }, { what: 'join' }], millisPass(10)],
        [state => [{ what: 'change', one: leaderOf(state).id, text: '1,2,3,4,5' }], isJointConfiguration],
        [nothing, state => !isJointConfiguration(state) && settled(state)],
      ],
      holds: state => configurationOf(state).voters.length === 5 && nodesApplied('soup', 5)(state),
    },
    'pre-vote': {
      before: withValue,
      play: [[state => cutOff(state, followers(state, 1)), millisPass(2 * TIMEOUT_MILLIS)], [heal, settled], wait(60)],
      holds: sameLeader,
    },
  };
}

const proofs = buildProofs();

export const QUESTIONS = Object.entries(questionTexts).map(([id, texts]) => ({ id, ...texts, proof: proofs[id] }));
