/*
 * Shareable links to a run. A link contains the seed, the timed actions, the displayed time and a verification digest.
 */
import { RUN_MICROS_MAX } from './run.js';
import { texts } from './texts.js';

const VERSION = '1';
const ACTIONS_MAX = 200;
const CHARACTERS_MAX = 8192;
const MEMBERS_ALLOWED = [3, 9];
const SEED_MAX = 2 ** 31 - 1;
const SLEEP_MILLIS_MAX = 60_000;
const POSITION_MAX = 999;
const COMMAND_BYTES_MAX = 1024;
const BETWEEN_TWO = ['cut', 'mend', 'transfer', 'drop', 'delay'];
const ON_A_MESSAGE = ['drop', 'delay'];
const FOR_A_TIME = ['pause', 'hang'];
const FOR_ALL = ['heal', 'join', 'withhold-hints'];
const WORDS = ['kill', 'power', 'start', 'propose', 'read', 'change', 'snapshot', ...FOR_ALL, ...BETWEEN_TWO, ...FOR_A_TIME];

export class LinkError extends Error {}

const fail = (...why) => { throw new LinkError(texts.badLink(...why)); };

/** Returns the URL fragment for a run. */
export function linkOf({ build, seed, members, at, actions, digest }) {
  const steps = actions.map(({ micros, what, one = '', two = '', text = '' }) =>
    [micros, what, one || '', two || '', encodeURIComponent(text)].join(',').replace(/,+$/, ''));
  const link = `v=${VERSION}&build=${build}&seed=${seed}&n=${members}&at=${at}&do=${steps.join(';')}&is=${digest}`;
  if (actions.length > ACTIONS_MAX || link.length > CHARACTERS_MAX) throw new LinkError(texts.runTooLongForLink);
  return link;
}

function numberOf(text, name, min, max) {
  const number = /^\d{1,10}$/.test(text ?? '') ? Number(text) : NaN;
  return number >= min && number <= max ? number : fail(name, text, `${min} – ${max}`);
}

function textOf(text = '', name) {
  try {
    return decodeURIComponent(text);
  } catch {
    return fail(name, text, '%20');
  }
}

const isAscending = (ids, most) => ids.every((id, place) =>
  /^\d$/.test(id) && id > (ids[place - 1] ?? 0) && id <= most);

function actionOf(step, members) {
  const [micros, what, one, two, text] = step.split(',');
  if (!WORDS.includes(what)) fail('do', what, WORDS.join(', '));
  const action = { micros: numberOf(micros, 'do', 0, RUN_MICROS_MAX), what };
  if (!FOR_ALL.includes(what)) action.one = numberOf(one, what, 1, members);
  if (BETWEEN_TWO.includes(what)) action.two = numberOf(two, what, 1, members);
  if (FOR_A_TIME.includes(what)) action.two = numberOf(two, what, 1, SLEEP_MILLIS_MAX);
  if (what === 'propose' && two) action.two = numberOf(two, what, 0, COMMAND_BYTES_MAX);
  action.text = textOf(text, what);
  if (ON_A_MESSAGE.includes(what)) numberOf(action.text, what, 1, POSITION_MAX);
  if (what === 'change' && !isAscending(action.text.split(','), members)) fail(what, action.text, '1,2,3');
  return action;
}

/**
 * Parses and validates an untrusted fragment in the format of {@link linkOf}.
 * @throws LinkError if any part is invalid
 */
export function runOf(link) {
  if (link.length > CHARACTERS_MAX) fail('#', `${link.length}`, `0 – ${CHARACTERS_MAX}`);
  const parts = Object.fromEntries(link.split('&').map(part => part.split(/=(.*)/s, 2)));
  if (parts.v !== VERSION) fail('v', parts.v, VERSION);
  const members = numberOf(parts.n, 'n', ...MEMBERS_ALLOWED);
  const steps = (parts.do ?? '').split(';').filter(step => step);
  if (steps.length > ACTIONS_MAX) fail('do', `${steps.length}`, `0 – ${ACTIONS_MAX}`);
  const joined = place => steps.slice(0, place).filter(step => step.split(',')[1] === 'join').length;
  if (members + joined(steps.length) > MEMBERS_ALLOWED[1]) fail('do', 'join', `${members} – ${MEMBERS_ALLOWED[1]}`);
  const actions = steps.map((step, place) => actionOf(step, members + joined(place)));
  if (actions.some((action, place) => place && action.micros < actions[place - 1].micros)) fail('do', parts.do, '…');
  return {
    build: parts.build, seed: numberOf(parts.seed, 'seed', 0, SEED_MAX), members, actions,
    at: numberOf(parts.at, 'at', 0, RUN_MICROS_MAX), digest: parts.is,
  };
}
