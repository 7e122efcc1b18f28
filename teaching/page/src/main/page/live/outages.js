/* Extracts the periods without a leader from event lines: their start, duration and cause. */

/** A healthy leader sends messages at shorter intervals than this. */
const SILENT_MICROS = 200_000;

/** After the page connects, an existing leader is reported within this time. */
const LEADER_REPORT_MICROS = 1_500_000;

export class Outages {
  constructor() {
    Object.assign(this, { ended: [], isFirst: true, sawStart: false, current: { from: 0, why: ['first'] } });
    /** The time of each leader's last message. */
    this.leaders = new Map();
    /** The members that report their own events. The others are observed only through their followers. */
    this.heard = new Set();
    this.followed = new Map();
  }

  add(lines) {
    for (const line of lines) this.#add(line);
  }

  #add({ kind, micros, node, role, leader, running = true, why }) {
    if (kind === 'send' || kind === 'lost') {
      this.heard.add(node);
      if (this.leaders.has(node)) this.leaders.set(node, micros);
    } else if (kind === 'started') {
      if (this.isFirst && !this.sawStart) this.current.from = micros;
      this.sawStart = true;
    } else if (why === 'silent') this.#lose(this.leaders.get(node) ?? micros, node, ['silent', node]);
    else if (kind === 'stopped' || kind === 'paused') this.#lose(micros, node, [kind, node]);
    else if (kind === 'leader') this.#follow(micros, node, leader);
    else if (kind === 'role' || kind === 'state') {
      if (running && role === 'leader') this.#gain(micros, node);
      else this.#lose(micros, node, ['steppedDown', node]);
      if (running && kind === 'state') this.#follow(micros, node, leader);
    }
  }

  #follow(micros, node, leader) {
    const former = this.followed.get(node);
    if (leader === former) return;
    this.followed.set(node, leader);
    if (leader && !this.heard.has(leader)) this.#gain(micros, leader);
    else if (!leader && !this.heard.has(former)) this.#lose(micros, former, ['silent', former]);
  }

  #gain(micros, node) {
    /* A machine failure is detected late, possibly after a new leader has been elected. */
    for (const [other, sent] of this.leaders) {
      if (other !== node && sent < micros - SILENT_MICROS) this.#lose(sent, other, ['silent', other]);
    }
    this.leaders.set(node, this.leaders.get(node));
    if (!this.current) return;
    const isKnown = !this.isFirst || this.sawStart || micros > LEADER_REPORT_MICROS;
    if (isKnown) this.ended.push({ ...this.current, to: micros });
    Object.assign(this, { current: undefined, isFirst: false });
  }

  #lose(micros, node, why) {
    if (this.leaders.delete(node) && !this.leaders.size) this.current = { from: micros, why };
  }

  /** Returns the outage in progress at the given time. */
  at(micros) {
    if (this.current && micros >= this.current.from) return this.current;
    return this.ended.findLast(outage => outage.from <= micros && micros < outage.to);
  }

  /** Returns all outages. An ongoing outage is counted up to `end`. */
  allUntil(end) {
    return this.current && (!this.isFirst || this.sawStart) ? [...this.ended, { ...this.current, to: end }] : this.ended;
  }
}
