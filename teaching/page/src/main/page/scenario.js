/*
 * Scenarios: what to do to a cluster, and until when. The real core carries them out, so they cannot claim what it does not
 * do. A step is `[actionsOf, isOver]`: the actions, given the state, and when the next step follows, asked with the state, the
 * news since it was asked last, and when the step began. A scenario has
 *
 *   after             the scenario that it goes on from; without one it begins a cluster:
 *   seed, members     which one
 *   before            steps that are not shown
 *   play              steps that answer the question
 *   holds             what it claims at its end, compared with the state before `play`
 */
import { allAgree, leaderOf, membersOf, valuesOf } from './model.js';

export const SEED = 23;
export const MEMBERS = 5;

/** How long a step may take: what takes longer does not happen. */
const STEP_MICROS_MAX = 3e6;

export const lunchIs = (id, value) => ({ what: 'propose', one: id, text: JSON.stringify({ lunch: value }) });

/** Cuts or mends, in both directions, all links between two groups. */
export const between = (what, ones, others) => ones.flatMap(one => others.flatMap(other =>
  [{ what, one, two: other }, { what, one: other, two: one }]));

/** Cuts a group off from all other nodes. */
export const cutOff = (state, ids) =>
  between('cut', ids, membersOf(state).map(member => member.id).filter(id => !ids.includes(id)));

export const lunchOf = member => valuesOf(member).get('lunch');
/** Whether a value stands in a member's log, committed or not. */
export const has = value => member => member.log.some(entry => entry.text.includes(value));
export const isOnDisk = value => member => has(value)(member) && (!member.running || member.durable === member.last);
export const countOf = (state, holds) => membersOf(state).filter(holds).length;
export const everyNode = (state, holds) => membersOf(state).every(holds);

/** The nodes that run and do not lead, by id. */
export const followersOf = state =>
  membersOf(state).filter(member => member.running && member !== leaderOf(state)).map(member => member.id);

/* What to do … */
export const nothing = () => [];
export const heal = () => [{ what: 'heal' }];
export const writes = value => state => [lunchIs(leaderOf(state).id, value)];
export const crashLeader = state => [{ what: 'kill', one: leaderOf(state).id }];
export const kill = members => members.map(member => ({ what: 'kill', one: member.id }));
export const start = members => members.filter(member => !member.running).map(member => ({ what: 'start', one: member.id }));
export const startAll = state => start(membersOf(state));
/** Does one thing to each node. */
export const all = (what, more) => state => membersOf(state).map(member => ({ what, one: member.id, ...more }));

/* … and until when. */
export const aLeaderIsElected = (state, { news }) => news.some(line => line.kind === 'role' && line.role === 'leader');
export const millisPass = millis => (state, { begun }) => state.micros - begun >= millis * 1000;
export const settled = state => Boolean(leaderOf(state)) && allAgree(state);
export const leaderHas = value => state => Boolean(leaderOf(state)) && lunchOf(leaderOf(state)) === value;
export const everyoneHas = value => state => everyNode(state, member => !member.running || lunchOf(member) === value);

const rootOf = scenario => scenario.after ? rootOf(scenario.after) : scenario;

/** All that happens before a scenario, from the first moment of its cluster. */
const stepsBefore = ({ after, before = [] }) => after ? [...stepsBefore(after), ...after.play, ...before] : before;

/** @returns whether each step came to its end in time */
export function playSteps(steps, { run, states }) {
  return steps.every(([actionsOf, isOver]) => {
    const begun = run.end;
    run.act(...actionsOf(states.at(begun)));
    return run.advanceTo(begun + STEP_MICROS_MAX, news => isOver(states.at(run.end), { news, begun }));
  });
}

/** Brings the playback to where a scenario begins. */
export function openScenario(scenario, playback, seed = rootOf(scenario).seed ?? SEED) {
  playback.open(seed, rootOf(scenario).members ?? MEMBERS);
  const came = playSteps(stepsBefore(scenario), playback);
  playback.showEnd();
  return came;
}

/** Plays a scenario on from where the playback is. @returns whether what it claims is true */
export function playUnseen(scenario, { run, states }) {
  const before = structuredClone(states.at(run.end));
  return playSteps(scenario.play, { run, states }) && Boolean(scenario.holds(states.at(run.end), before));
}

/**
 * Plays steps while the visitor watches.
 *
 * @param picks called with the node that something is done to
 * @param then called at the end
 */
export function playWatched([step, ...others], playback, picks, then) {
  if (!step) {
    playback.pause();
    then();
    return;
  }
  const [actionsOf, isOver] = step;
  const actions = actionsOf(playback.state);
  if (actions.length) {
    playback.act(...actions);
    if (actions[0].one) picks(actions[0].one);
  }
  const begun = playback.run.end;
  playback.play(news => isOver(playback.states.at(playback.run.end), { news, begun }),
    () => playWatched(others, playback, picks, then));
}
