/*
 * Scenarios: scripted actions with stop conditions. They run on the real core, so their claims can be checked.
 *
 * A step is `[actionsOf, isOver]`. `actionsOf` returns the actions for a state. `isOver` receives the state, the events
 * since its last call and the step's start time, and returns whether the step is complete.
 *
 * A scenario has these fields:
 * - after: the scenario that it continues; if absent, it starts a new cluster
 * - seed, members: the parameters of the new cluster
 * - before: setup steps, which are not shown
 * - play: the steps that demonstrate the answer
 * - holds: checks the final state against the state before `play`
 */
import { allAgree, leaderOf, membersOf, valuesOf } from './model.js';

export const SEED = 23;
export const MEMBERS = 5;

/** The timeout for one step. */
const STEP_MICROS_MAX = 3e6;

export const lunchIs = (id, value) => ({ what: 'propose', one: id, text: JSON.stringify({ lunch: value }) });

/** Cuts or restores, in both directions, all links between two groups. */
export const between = (what, ones, others) => ones.flatMap(one => others.flatMap(other =>
  [{ what, one, two: other }, { what, one: other, two: one }]));

/** Partitions a group from all other nodes. */
export const cutOff = (state, ids) =>
  between('cut', ids, membersOf(state).map(member => member.id).filter(id => !ids.includes(id)));

export const lunchOf = member => valuesOf(member).get('lunch');
/** Returns whether a member's log contains a value, committed or not. */
export const has = value => member => member.log.some(entry => entry.text.includes(value));
export const isOnDisk = value => member => has(value)(member) && (!member.running || member.durable === member.last);
export const countOf = (state, holds) => membersOf(state).filter(holds).length;
export const everyNode = (state, holds) => membersOf(state).every(holds);

/** Returns the running nodes that are not leaders, ordered by ID. */
export const followersOf = state =>
  membersOf(state).filter(member => member.running && member !== leaderOf(state)).map(member => member.id);

/* Actions. */
export const nothing = () => [];
export const heal = () => [{ what: 'heal' }];
export const writes = value => state => [lunchIs(leaderOf(state).id, value)];
export const crashLeader = state => [{ what: 'kill', one: leaderOf(state).id }];
export const kill = members => members.map(member => ({ what: 'kill', one: member.id }));
export const start = members => members.filter(member => !member.running).map(member => ({ what: 'start', one: member.id }));
export const startAll = state => start(membersOf(state));
/** Applies an action to every node. */
export const all = (what, more) => state => membersOf(state).map(member => ({ what, one: member.id, ...more }));

/* Stop conditions. */
export const aLeaderIsElected = (state, { news }) => news.some(line => line.kind === 'role' && line.role === 'leader');
export const millisPass = millis => (state, { begun }) => state.micros - begun >= millis * 1000;
export const settled = state => Boolean(leaderOf(state)) && allAgree(state);
export const leaderHas = value => state => Boolean(leaderOf(state)) && lunchOf(leaderOf(state)) === value;
export const everyoneHas = value => state => everyNode(state, member => !member.running || lunchOf(member) === value);

const rootOf = scenario => scenario.after ? rootOf(scenario.after) : scenario;

/** Returns all steps from the start of the cluster to the start of a scenario. */
const stepsBefore = ({ after, before = [] }) => after ? [...stepsBefore(after), ...after.play, ...before] : before;

/** Runs steps and returns whether all of them completed in time. */
export function playSteps(steps, { run, states }) {
  return steps.every(([actionsOf, isOver]) => {
    const begun = run.end;
    run.act(...actionsOf(states.at(begun)));
    return run.advanceTo(begun + STEP_MICROS_MAX, news => isOver(states.at(run.end), { news, begun }));
  });
}

/** Advances the playback to the start of a scenario. */
export function openScenario(scenario, playback, seed = rootOf(scenario).seed ?? SEED) {
  playback.open(seed, rootOf(scenario).members ?? MEMBERS);
  const came = playSteps(stepsBefore(scenario), playback);
  playback.showEnd();
  return came;
}

/** Runs a scenario from the current state without drawing it, and returns whether its claim holds. */
export function playUnseen(scenario, { run, states }) {
  const before = structuredClone(states.at(run.end));
  return playSteps(scenario.play, { run, states }) && Boolean(scenario.holds(states.at(run.end), before));
}

/**
 * Plays steps with animation.
 * @param picks called with the target node of each action
 */
export function playWatched([step, ...others], playback, picks) {
  if (!step) {
    playback.goTo(playback.now);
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
    () => playWatched(others, playback, picks));
}
