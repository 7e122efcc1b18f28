/* The timeline. Each node has a lane that shows its role, its terms as leader and its faults. */
import { byId, colorOf, shortName } from '../dom.js';
import { isInternal } from '../model.js';

const LEFT = 16;
const RIGHT = 6;
const LETTER_PIXELS = 7;
const TOP = 15;
/** The minimum lane height at which a label is drawn. */
const DIGIT_HEIGHT = 10;
const TICK_PIXELS_MIN = 70;
const TICKS_MILLIS = [50, 100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 300_000, 1_200_000];
const MARK_PIXELS = 3;
const HATCH_PIXELS = 5;
const COLORS = ['ink', 'soft', 'line', 'harm', 'paper', 'edge', 'fill', 'on'];

/** Builds the lanes from event lines. */
export class Lanes {
  constructor() {
    this.segments = [];
    this.marks = [];
    /** Intervals in which events were lost. Nothing is drawn in them. */
    this.gaps = [];
    this.changes = 0;
  }

  add(lines) {
    if (lines.length) this.changes++;
    for (const line of lines) {
      const { kind, micros, node } = line;
      if (kind === 'state') this.#become(node, micros, line.running ? line.role : 'stopped', line.term);
      else if (kind === 'role') this.#become(node, micros, line.role, line.term);
      else if (kind === 'leader') this.#become(node, micros, undefined, line.term);
      else if (kind === 'started' || kind === 'resumed') this.#become(node, micros, 'follower');
      else if (kind === 'paused') this.#become(node, micros, 'paused');
      else if (kind === 'dropped') this.gaps.push({ node, from: line.since ?? micros, to: micros });
      if (kind === 'stopped' || kind === 'unobserved') this.#become(node, micros, 'stopped');
      if (kind === 'stopped') this.#mark(line);
      else if (kind === 'persist' && this.#isWrite(line)) this.#mark({ ...line, kind: 'proposed' });
      else if (kind === 'cut' || kind === 'healed') this.#mark({ ...line, node: 0 });
    }
  }

  /** Returns whether a leader appends a client's command; lease ticks would cover the whole lane. */
  #isWrite({ node, entries }) {
    return this.segments[node]?.at(-1).what === 'leader' && entries.some(([, , text]) => text && !isInternal({ text }));
  }

  #become(node, micros, what, term) {
    const lane = this.segments[node] ??= [];
    const last = lane.at(-1);
    const now = { micros, what: what ?? last?.what ?? 'follower', term: term ?? last?.term ?? 0 };
    if (last?.what !== now.what || last.term !== now.term) lane.push(now);
  }

  #mark({ micros, kind, node }) {
    const last = this.marks.at(-1);
    if (last?.micros !== micros || last.kind !== kind) this.marks.push({ micros, kind, node });
  }

  /** Discards data before the given time. */
  forget(micros) {
    this.changes++;
    this.marks = this.marks.filter(mark => mark.micros >= micros);
    this.gaps = this.gaps.filter(gap => gap.to >= micros);
    this.segments = this.segments.map(lane => lane.slice(Math.max(0, lane.findLastIndex(each => each.micros <= micros))));
  }

  /** Draws `begin` to `end` on an axis of length `span`, with the cursor at `now`. @param members the member IDs */
  draw({ members, now, begin = 0, end, span, chosen, nameOf = String }) {
    const canvas = byId('lanes');
    const [width, height] = [canvas.clientWidth, canvas.clientHeight];
    if (!width) return;
    const scale = devicePixelRatio || 1;
    const colors = this.colors ??= readColors();
    const labels = members.map(id => shortName(nameOf(id)));
    const left = LEFT + (Math.max(...labels.map(label => label.length)) - 1) * LETTER_PIXELS;
    const x = micros => left + (micros - begin) / span * (width - left - RIGHT);
    const gap = (height - TOP - 3) / members.length;
    const drawing = { colors, x, gap, height, width, scale, y: node => TOP + (members.indexOf(node) + 0.5) * gap };
    const pen = penOf(canvas, drawing);
    pen.drawImage(this.#still(drawing, { members, labels, begin, end, span, chosen }), 0, 0, width, height);
    drawTickLabels({ ...drawing, pen }, begin, span, now);
    pen.fillStyle = colors.ink;
    pen.fillRect(x(now) - 1, 2, 2, height - 2);
    pen.beginPath();
    pen.arc(x(now), 4, 4, 0, 7);
    pen.fill();
  }

  /** Draws the static layer, which does not change when only the cursor moves. */
  #still(drawing, { members, labels, begin, end, span, chosen }) {
    const { colors, gap, height, width, scale, x, y } = drawing;
    const is = [this.changes, members, labels, begin, end, span, chosen, width, height, scale].join();
    if (this.drawn === is) return this.still;
    this.drawn = is;
    this.still ??= document.createElement('canvas');
    const pen = penOf(this.still, drawing);
    const here = { ...drawing, pen };
    drawTicks(here, begin, span);
    for (const id of members) {
      pen.fillStyle = id === chosen ? colors.ink : colors.soft;
      if (gap >= DIGIT_HEIGHT) pen.fillText(labels[members.indexOf(id)], 2, y(id) + 4);
      drawLane(here, id, this.segments[id] ?? [], begin, end);
    }
    const isShown = ({ node }) => !node || members.includes(node);
    for (const lost of this.gaps.filter(isShown)) drawGap(here, lost);
    let before;
    for (const mark of this.marks.filter(isShown)) {
      const place = `${mark.kind} ${mark.node} ${Math.round(x(mark.micros) / MARK_PIXELS)}`;
      if (place !== before) drawMark(here, mark);
      before = place;
    }
    return this.still;
  }

  /** Invalidates the cached colors after a theme change. */
  invalidateColors() {
    this.colors = undefined;
    this.drawn = undefined;
  }
}

function penOf(canvas, { width, height, scale, colors }) {
  canvas.width = Math.round(width * scale);
  canvas.height = Math.round(height * scale);
  const pen = canvas.getContext('2d');
  pen.scale(scale, scale);
  pen.font = `11px ${colors.font}`;
  return pen;
}

function readColors() {
  const probe = document.createElement('i');
  probe.hidden = true;
  byId('lanes').after(probe);
  const color = name => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  const colors = { font: getComputedStyle(probe).fontFamily, terms: [] };
  for (let hue = 0; hue <= 5; hue++) {
    probe.className = colorOf(hue);
    colors.terms.push(Object.fromEntries(COLORS.slice(5).map(name => [name, color(name)])));
  }
  for (const name of COLORS.slice(0, 5)) colors[name] = color(name);
  probe.remove();
  return colors;
}

/** Returns the times of the axis ticks, in microseconds. */
function ticksOf({ width }, begin, span) {
  const micros = 1000 * (TICKS_MILLIS.find(tick => tick * 1000 / span * width > TICK_PIXELS_MIN) ?? TICKS_MILLIS.at(-1));
  const ticks = [];
  for (let at = Math.ceil(begin / micros) * micros; at < begin + span; at += micros) ticks.push(at);
  return ticks;
}

function drawTicks({ pen, colors, x, height, width }, begin, span) {
  pen.fillStyle = colors.line;
  for (const at of ticksOf({ width }, begin, span)) pen.fillRect(x(at), TOP - 3, 1, height - TOP);
}

function drawTickLabels({ pen, colors, x, width }, begin, span, now) {
  pen.fillStyle = colors.soft;
  for (const at of ticksOf({ width }, begin, span)) {
    const label = at >= 1e6 ? `${at / 1e6} s` : at ? `${at / 1e3}` : '0 ms';
    if (Math.abs(x(at) + 12 - x(now)) > 17) pen.fillText(label, x(at) + (at ? 3 : 0), 10);
  }
}

/** Lines were lost here, so it is unknown what happened. */
function drawGap({ pen, colors, x, y, gap }, { node, from, to }) {
  const [left, right, top, bottom] = [x(from), Math.max(x(from) + 3, x(to)), y(node) - gap / 2 + 1, y(node) + gap / 2 - 1];
  pen.fillStyle = colors.paper;
  pen.fillRect(left, top, right - left, bottom - top);
  pen.save();
  pen.beginPath();
  pen.rect(left, top, right - left, bottom - top);
  pen.clip();
  pen.strokeStyle = colors.soft;
  pen.lineWidth = 1;
  pen.beginPath();
  for (let at = left - gap; at < right; at += HATCH_PIXELS) {
    pen.moveTo(at, bottom);
    pen.lineTo(at + gap, top);
  }
  pen.stroke();
  pen.restore();
}

/** A leader is a bar with the number of its term, a follower a thin line, a candidate a dotted one. */
function drawLane({ pen, colors, x, gap, y }, id, segments, begin, end) {
  segments.forEach(({ micros, what, term }, place) => {
    const from = x(Math.max(begin, micros));
    const length = Math.max(1, x(segments[place + 1]?.micros ?? end) - from);
    const color = colors.terms[Number(colorOf(term).at(-1))];
    const thick = what === 'leader' ? gap - 1 : what === 'stopped' || what === 'paused' ? 0 : what === 'follower' ? 2 : 4;
    pen.fillStyle = what === 'leader' ? color.fill : color.edge;
    pen.fillRect(from, y(id) - thick / 2, length, thick);
    if (what.endsWith('candidate')) {
      pen.fillStyle = colors.paper;
      for (let hole = from + 3; hole < from + length; hole += 6) pen.fillRect(hole, y(id) - 3, 2, 6);
    }
    if (what === 'leader' && length > 14 && gap >= DIGIT_HEIGHT) {
      pen.fillStyle = color.on;
      pen.font = `600 10px ${colors.font}`;
      pen.fillText(`${term}`, from + 4, y(id) + 3.5);
      pen.font = `11px ${colors.font}`;
    }
  });
}

function drawMark({ pen, colors, x, height, y }, { micros, kind, node }) {
  const left = x(micros);
  pen.strokeStyle = colors.harm;
  pen.lineWidth = 1.6;
  pen.beginPath();
  if (kind === 'stopped') {
    for (const way of [3, -3]) {
      pen.moveTo(left - 3, y(node) - way);
      pen.lineTo(left + 3, y(node) + way);
    }
  } else if (kind === 'proposed') {
    pen.fillStyle = colors.ink;
    pen.strokeStyle = colors.paper;
    pen.arc(left, y(node), 3.4, 0, 7);
    pen.fill();
  } else {
    pen.setLineDash(kind === 'cut' ? [2, 3] : []);
    pen.moveTo(left, TOP - 2);
    pen.lineTo(left, height);
  }
  pen.stroke();
  pen.setLineDash([]);
}
