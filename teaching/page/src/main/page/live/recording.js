/*
 * A recording: lines that members told, in order, behind a first line that says what it is. It was written by strangers:
 * each part that the page uses is checked, and more than the limits allow is refused by name.
 */
import { liveTexts } from './texts-live.js';

export const LIMITS = { bytes: 64 * 1024 * 1024, lines: 1_000_000, lineBytes: 4096, members: 9 };
const SCHEMA = 1;
const ID_MAX = 65_535;
/** A pause between two parts of a recording is shown with this length. */
const PAUSE_MICROS = 1_000_000;

const NUMBERS = ['node', 'nanos', 'from', 'to', 'term', 'vote', 'leader', 'commit', 'durable', 'last', 'index', 'sequence',
  'match', 'arrives', 'count', 'since', 'heardMillis', 'behind', 'syncMicros', 'roomBytes', 'shiftNanos', 'start', 'keep', 'tailBytes',
  'omitted', 'prev', 'prevTerm', 'lastIndex', 'lastTerm'];
const TRUTHS = ['running', 'granted', 'success', 'inferred', 'isDiskFull'];
const TEXTS = ['message', 'why', 'what', 'reason', 'name', 'text'];
const ROLES = ['follower', 'pre-candidate', 'candidate', 'leader'];

export class RecordingError extends Error {}

const refuse = (what, ...facts) => { throw new RecordingError(liveTexts.badRecording[what](...facts)); };

const isNumber = value => Number.isSafeInteger(value) || typeof value === 'number' && Number.isFinite(value);
const isEntry = entry => Array.isArray(entry) && isNumber(entry[0]) && isNumber(entry[1]) && typeof entry[2] === 'string';
const isMember = member => Number.isInteger(member?.id) && member.id >= 1 && member.id <= ID_MAX
  && typeof member.address === 'string' && ['string', 'undefined'].includes(typeof member.name);
const areMembers = members => Array.isArray(members) && members.length > 0 && members.length <= LIMITS.members && members.every(isMember);

const SHAPES = {
  ...Object.fromEntries(NUMBERS.map(name => [name, isNumber])),
  ...Object.fromEntries(TRUTHS.map(name => [name, value => typeof value === 'boolean'])),
  ...Object.fromEntries(TEXTS.map(name => [name, value => typeof value === 'string'])),
  kind: value => typeof value === 'string',
  members: areMembers,
  error: value => ['missing', 'unreadable'].includes(value),
  role: value => ROLES.includes(value),
  entries: value => Array.isArray(value) && value.every(isEntry),
  lines: value => Array.isArray(value) && value.every(each => typeof each === 'string'),
};

/** What a kind of line must have, so that the model can rely on it. */
const NEEDED = {
  state: ['node', 'running', 'role', 'term', 'leader', 'commit', 'durable', 'last'],
  started: ['node'], stopped: ['node'], paused: ['node'], resumed: ['node'], dropped: ['node', 'count'],
  role: ['node', 'role', 'term'], leader: ['node', 'leader', 'term'], commit: ['node', 'index'],
  persist: ['node', 'sequence', 'entries'], persisted: ['node', 'sequence'], proposed: ['node', 'index'],
  refused: ['node', 'leader'], received: ['node', 'from'], explained: ['node', 'lines'], facts: ['node'],
  file: ['node', 'name'], log: ['node', 'entries'], members: ['members'], unobserved: ['node'], continued: ['nanos'],
  'restore-snapshot': ['node', 'index'], send: ['message', 'from', 'to', 'term'], lost: ['from', 'to'], cut: ['from', 'to'], mended: ['from', 'to'],
};

function parse(text, number) {
  try {
    const line = JSON.parse(text);
    if (line && typeof line === 'object' && !Array.isArray(line)) return line;
  } catch { /* Refused below. */ }
  return refuse('noJson', number);
}

/** The first line: the members, and where the lines come from. */
export function headOf(text) {
  const head = parse(text, 1);
  if (head.kind !== 'recording') refuse('noRecording');
  if (head.schema !== SCHEMA) refuse('otherSchema', head.schema, SCHEMA);
  if (!areMembers(head.members)) refuse('noMembers', LIMITS.members);
  if (!['string', 'undefined'].includes(typeof head.variable)) refuse('wrong', 1, 'variable', head.variable);
  return head;
}

/**
 * Reads lines, one after the other.
 *
 * @param head what {@link headOf} found
 */
export class LineReader {
  constructor(head) {
    this.ids = new Set(head.members.map(member => member.id));
    this.running = new Set();
    Object.assign(this, { number: 1, begin: undefined, micros: 0 });
  }

  /** @returns the line as the model takes it, or undefined if it is about a member that is not drawn */
  read(text) {
    const number = ++this.number;
    const line = parse(text, number);
    for (const name of ['kind', ...NEEDED[line.kind] ?? []]) if (line[name] === undefined) refuse('missing', number, name);
    for (const [name, value] of Object.entries(line)) {
      if (SHAPES[name] && !SHAPES[name](value)) refuse('wrong', number, name, value);
    }
    if ([line.node, line.from, line.to].some(id => id && !this.ids.has(id))) return undefined;
    if (line.kind === 'members') this.ids = new Set(line.members.map(member => member.id));
    if (line.kind === 'continued') this.begin = line.nanos - (this.micros + PAUSE_MICROS) * 1000;
    /* A new observer reports every node that is not running, which is not the moment at which it stopped. */
    if (line.kind === 'stopped' && !this.running.delete(line.node)) line.kind = 'absent';
    if (line.running || line.kind === 'started' || line.kind === 'role') this.running.add(line.node);
    this.begin ??= line.nanos ?? 0;
    /* Never back in time: what comes late is drawn late. */
    this.micros = Math.max(this.micros, this.#microsOf(line.nanos) ?? 0);
    line.seq = number;
    line.micros = this.micros;
    line.arrives = this.#microsOf(line.arrives);
    line.since = this.#microsOf(line.since);
    /* How long a member still waits changes with each heartbeat, and is told once a second: no ring rather than a wrong one. */
    line.deadline = 0;
    return line;
  }

  #microsOf(nanos) {
    return nanos === undefined ? undefined : Math.max(0, (nanos - this.begin) / 1000);
  }
}

/** All of a recording, or a {@link RecordingError} that names its fault. */
export function recordingOf(text) {
  if (text.length > LIMITS.bytes) refuse('tooLarge', LIMITS.bytes);
  const lines = [];
  let reader;
  let head;
  for (let from = 0, number = 1; from < text.length; number++) {
    const next = text.indexOf('\n', from);
    const to = next < 0 ? text.length : next;
    if (number > LIMITS.lines) refuse('tooManyLines', LIMITS.lines);
    if (to - from > LIMITS.lineBytes) refuse('longLine', number, LIMITS.lineBytes);
    const each = text.slice(from, to);
    from = to + 1;
    if (number === 1) {
      head = headOf(each);
      reader = new LineReader(head);
    } else if (each.trim()) {
      const line = reader.read(each);
      if (line) lines.push(line);
    }
  }
  if (!head) refuse('empty');
  return { head, lines };
}
