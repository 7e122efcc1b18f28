/* An attempt at a challenge: the moves so far, and their event lines as a source for the playback. */
import { requestLine } from '../clients.js';
import { parseLines } from '../run.js';

export const MOVES_MAX = 200;
/** The time from one delivery to the next, as in `Lockstep`. */
const ROUND_MICROS = 100_000;

/** Splits the text of a move, such as `drop-1-3-1`, into its kind and its numbers. */
export const partsOf = move => move.split('-').map((part, place) => place ? Number(part) : part);

export class Attempt {
  isWhole = true;

  /** The core holds one attempt at a time, so only the newest one can be continued. */
  constructor(core, challenge, student, isRuleRemoved, moves = []) {
    Object.assign(this, { core, challenge, moves: [], outcome: 'OPEN', detail: '' });
    this.lines = parseLines(core.beginAttempt(challenge, student, isRuleRemoved));
    this.members = new Set(this.lines.filter(line => line.kind === 'started').map(line => line.node)).size;
    this.begin = this.lines.at(-1).micros;
    this.end = this.begin;
    moves.forEach(move => this.play(move));
  }

  /** Plays a move, and returns false if it is not possible in the current state. */
  play(move) {
    const { possible, outcome, detail, nanos, lines } = JSON.parse(this.core.move(this.challenge, move));
    if (possible) this.moves.push(move);
    const news = parseLines(lines);
    /* A message is drawn halfway as soon as it is sent, because time is paused until the next delivery. */
    for (const line of news) if (line.kind === 'send') line.departs = line.arrives - ROUND_MICROS;
    this.lines.push(...this.#requestOf(move, news), ...news);
    Object.assign(this, { outcome, detail, end: nanos / 1000 });
    return possible;
  }

  /** Client A writes and client B reads, so that a stale read appears next to the write that it missed. */
  #requestOf(move, news) {
    const [kind, one] = partsOf(move);
    const action = { write: { what: 'propose', client: 'A' }, read: { what: 'read', client: 'B' } }[kind];
    const text = news.find(line => line.kind === 'persist')?.entries[0]?.[2];
    const isAccepted = kind === 'read' || text;
    return action && isAccepted ? [{ ...requestLine({ ...action, one, text, micros: this.end }, this.moves.length), micros: this.end, travel: 0 }] : [];
  }

  /** Time passes only through moves. */
  advanceTo() {
    return false;
  }
}
