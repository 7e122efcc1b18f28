/* The events of a real cluster, either recorded or arriving live. Unlike a simulated run, a tape cannot be branched. */
import { LineReader } from './recording.js';
import { TapeNarration } from './tape-narration.js';
import { clusterTexts } from './texts-live.js';

/** A live tape keeps the last ten minutes. */
const LIVE_MICROS_MAX = 600_000_000;
const LIVE_LINES_MAX = 200_000;
/** The present is shown with a delay, so that it advances evenly although lines arrive in batches. */
const SMOOTHING_MICROS = 150_000;

export class Tape {
  isWhole = true;
  /** Whether this is a placeholder until there is something to show. */
  isEmpty = false;
  #names = new Map();

  /** @param head the header of the recording; `lines` are all its events, unless the tape is live */
  constructor(head, lines = []) {
    Object.assign(this, { head, lines: [], begin: 0, end: lines.at(-1)?.micros ?? 0 });
    this.members = head.members.map(member => member.id);
    this.reader = new LineReader(head);
    this.texts = clusterTexts(head.files, this.nameOf);
    this.add({ kind: 'members', micros: 0, members: head.members });
    for (const line of lines) this.add(line);
  }

  /** Returns the latest name of a member; lab nodes are known by their numbers. */
  nameOf = id => this.#names.get(id) ?? `${id}`;

  add(line) {
    if (line.kind === 'members') {
      if (this.head.files) line.members = line.members.map(member => ({ ...member, name: undefined }));
      for (const { id, name } of line.members) this.#names.set(id, name);
    }
    if (line.kind === 'explained') line.lines = line.lines.map(this.texts.diagnosis);
    this.lines.push(line);
  }

  newNarration() {
    return new TapeNarration(this.texts);
  }

  /** A recording does not grow. */
  advanceTo() {
    return false;
  }
}

/** The events of a running cluster. */
export class LiveTape extends Tape {
  isLive = true;
  isWhole = false;

  /** Appends lines as they arrive. @param time the browser's time, in milliseconds */
  append(texts, time) {
    for (const text of texts) {
      const line = this.reader.read(text);
      if (!line) continue;
      this.end = line.micros;
      if (line.kind === 'now') this.lagMicros = line.lag / 1000;
      else this.add(line);
    }
    this.heard = time;
  }

  /** Ends the stream, after which the tape is a recording. */
  finish() {
    Object.assign(this, { isLive: false, isWhole: true });
  }

  /** Returns the cluster time to display at the given browser time. */
  presentAt(time) {
    return Math.max(this.begin, Math.min(this.end, this.end - SMOOTHING_MICROS + (time - this.heard) * 1000));
  }

  /** Returns how far the display lags behind real time, in microseconds. */
  lagAt(now, time) {
    return Math.max(0, this.end - now) + (this.lagMicros ?? 0) + (time - this.heard) * 1000;
  }

  /** Returns the number of old lines that exceed the retention limit. */
  get surplus() {
    const isLong = this.lines.length > LIVE_LINES_MAX;
    const isOld = this.lines.length && this.lines[0].micros < this.end - 1.1 * LIVE_MICROS_MAX;
    if (!isLong && !isOld) return 0;
    const old = this.lines.findIndex(line => line.micros >= this.end - LIVE_MICROS_MAX);
    return Math.max(old, isLong ? LIVE_LINES_MAX / 4 : 0);
  }
}
