/*
 * Compiles a chapter to a script by running it without drawing. A script contains the timed actions, and the end time
 * and facts of each step. The storyteller only replays scripts, so a step looks the same however it was reached.
 *
 * A chapter has these fields:
 * - after: the chapter that it continues; if absent, it starts a cluster of `members` nodes
 * - isModel: whether the nodes are plain servers instead of the Raft core
 * - before: setup moves, which are not shown
 * - cast: names nodes once `before` is complete: `(state, facts) => ({ name: id })`
 * - focus: the name of the node whose files are shown; the leader by default
 * - steps: by sentence name, `play` (moves), `cast`, and `holds`, which checks the sentence's claim
 *
 * A move is `[actionsOf, isOver]` as in scenario.js. All of these functions also receive the facts: the node names from
 * `cast`, and the current `leader` and its `term`.
 */
import { leaderOf } from '../model.js';
import { plainServers } from './plain-servers.js';
import { Run, STEP_MICROS } from '../run.js';
import { MEMBERS, playSteps, SEED } from '../scenario.js';
import { States } from '../states.js';

const chaptersUpTo = chapter => chapter.after ? [...chaptersUpTo(chapter.after), chapter] : [chapter];

class Rehearsal {
  names = {};

  constructor(run) {
    Object.assign(this, { run, states: new States(run.lines, run.members) });
  }

  get state() {
    return this.states.at(this.run.end);
  }

  get facts() {
    const leader = leaderOf(this.state);
    return { ...this.names, leader: leader?.id, term: leader?.term };
  }

  /** Returns whether all moves were completed in time and the claim is true. */
  #play({ play = [], cast, holds = () => true }) {
    /* Time passes first. Otherwise the previous step would end with the effects of this one. */
    if (play.length) this.run.advanceTo(this.run.end + STEP_MICROS);
    const completed = playSteps(play.map(([actionsOf, isOver]) => [
      state => actionsOf(state, this.facts),
      (state, progress) => isOver(state, { ...progress, ...this.facts }),
    ]), this);
    Object.assign(this.names, cast?.(this.state, this.facts));
    return completed && Boolean(holds(this.state, this.facts));
  }

  /** Returns the steps of the script. */
  play({ before, cast, steps, sentences }) {
    const isReady = this.#play({ play: before, cast });
    return Object.keys({ ...sentences, ...steps }).map(name => {
      const begin = this.run.end;
      const holds = this.#play(steps[name] ?? {}) && isReady;
      return { name, begin, end: this.run.end, facts: this.facts, holds };
    });
  }
}

/** Returns the script of a chapter. The core has one world at a time, so the run that is shown must be opened again afterward. */
export function scriptOf(chapter, raftCore, seed = SEED) {
  const chapters = chaptersUpTo(chapter);
  const [{ isModel, members = MEMBERS }] = chapters;
  const rehearsal = new Rehearsal(new Run(isModel ? plainServers : raftCore, seed, members));
  const steps = chapters.map(each => rehearsal.play(each)).at(-1);
  return { core: rehearsal.run.core, seed, members, actions: rehearsal.run.actions, steps };
}

const compiledScripts = new Map();

/** Like `scriptOf`, but runs each chapter only once. */
export function cachedScriptOf(chapter, raftCore) {
  if (!compiledScripts.has(chapter)) compiledScripts.set(chapter, scriptOf(chapter, raftCore));
  return compiledScripts.get(chapter);
}

export const showScript = ({ core, seed, members, actions }, micros, playback) => playback.open(seed, members, [...actions], micros, core);

/** Shows the cluster as a chapter leaves it, and returns the facts of that moment. */
export function showEndOf(chapter, playback) {
  const script = cachedScriptOf(chapter, playback.core);
  showScript(script, script.steps.at(-1).end, playback);
  return script.steps.at(-1).facts;
}
