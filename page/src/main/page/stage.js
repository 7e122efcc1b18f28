/* The picture: machines in a ring, what each is, and the messages between them. */
import { byId, colourOf, prefersCalm, shortened, shortName, svg } from './dom.js';
import { glyphOf } from './glyphs.js';
import { absenceOf, isCandidate, isCut, majorityOf, membersOf, placeOf, valuesOf, votersOf } from './model.js';
import { liveTexts } from './texts-live.js';
import { texts } from './texts.js';

const DISC = 34;
const RING = 43;
const RING_LENGTH = 2 * Math.PI * RING;
/** A full ring: the longest wait. */
const WAIT_MICROS_MAX = 300_000;
/** Below this share of a full ring, it is drawn darker. */
const SOON = 0.12;
const LOSS_SHOWN_MICROS = 22_000;

const WIDE = { width: 620, height: 428, reachX: 232, reachY: 146 };
const NARROW = { width: 440, height: 404, reachX: 160, reachY: 138 };
/** More nodes than this need more room, so that none covers the text below another. */
const NODES_WITH_ROOM = 7;
/** More than this have room while values stand in the logs only. */
const NODES_WITH_VALUES = 6;
const ROOM_FOR_MORE = 62;
const isNarrow = matchMedia('(max-width: 760px)');

const roles = { ...texts.roles, ...liveTexts.roles };

export class Stage {
  /** @param chooses called with the id of a chosen node; `toggles` with the two ends of a link */
  constructor({ chooses, toggles }) {
    Object.assign(this, { chooses, toggles, drawn: new Map() });
    this.links = svg('g');
    this.nodes = svg('g');
    this.messages = svg('g');
    byId('ring').append(this.links, this.nodes, this.messages);
  }

  /** Places nodes. @param ids theirs */
  place(ids) {
    const placed = `${ids} ${isNarrow.matches}`;
    if (placed === this.placed) return;
    Object.assign(this, { placed, ids });
    this.drawn.forEach(drawn => drawn.remove());
    this.drawn.clear();
    const { width, height, reachX, ...usual } = isNarrow.matches ? NARROW : WIDE;
    const more = ids.length > NODES_WITH_ROOM ? ROOM_FOR_MORE : 0;
    const reachY = usual.reachY + more;
    byId('ring').classList.toggle('many', more > 0);
    byId('ring').classList.toggle('bare', more === 0 && ids.length > NODES_WITH_VALUES);
    byId('ring').setAttribute('viewBox', `0 0 ${width} ${height + 2 * more}`);
    this.places = [];
    ids.forEach((id, place) => {
      const angle = place * 2 * Math.PI / ids.length - Math.PI / 2;
      this.places[id] = [width / 2 + reachX * Math.cos(angle), 62 + reachY + reachY * Math.sin(angle)];
    });
    this.lines = ids.flatMap(one => ids.filter(other => other > one).map(other => this.#link(one, other)));
    this.links.replaceChildren(...this.lines.map(line => line.group));
    this.bodies = ids.map(id => this.#node(id));
    this.nodes.replaceChildren(...this.bodies.map(body => body.group));
  }

  #link(one, other) {
    const [[x1, y1], [x2, y2]] = [this.places[one], this.places[other]];
    const toggle = () => this.toggles(one, other);
    const ends = { x1, y1, x2, y2 };
    const title = svg('title');
    const group = svg('g', {
      class: 'link', role: 'button', onclick: toggle, onkeydown: event => { if (event.key === 'Enter') toggle(); },
    }, title, svg('line', { ...ends, class: 'reach' }), svg('line', { ...ends, class: 'wire' }));
    return { one, other, group, title };
  }

  #node(id) {
    const part = {
      chosen: svg('circle', { r: RING + 7, class: 'chosen' }),
      track: svg('circle', { r: RING, class: 'track' }),
      wait: svg('circle', { r: RING, class: 'wait', transform: 'rotate(-90) scale(1,-1)' }),
      halo: svg('circle', { r: DISC + 4.5, class: 'halo' }),
      disc: svg('circle', { r: DISC, class: 'disc' }),
      number: svg('text', { class: 'id' }, `${id}`),
      term: svg('text', { y: 20, class: 'term' }),
      role: svg('text', { y: 65, class: 'role' }),
      value: svg('text', { y: 82, class: 'value' }),
      votes: svg('g', { transform: 'translate(0,-59)' }),
    };
    const choose = () => this.chooses(id);
    const group = svg('g', {
      transform: `translate(${this.places[id]})`, tabindex: 0, role: 'button', onclick: choose,
      onkeydown: event => { if (event.key === 'Enter') choose(); },
    }, ...Object.values(part));
    return { id, group, ...part };
  }

  /** Draws what the nodes are. @param mayCut whether links can be cut already */
  draw(state, chosen, mayCut) {
    this.needed = majorityOf(votersOf(state).length);
    /* A member without a vote does not wait for an election. */
    this.waiting = membersOf(state).filter(({ id, running, role, deadline }) =>
      running && role !== 'leader' && deadline > 0 && placeOf(state, id) === 'votes').map(member => member.id);
    for (const body of this.bodies) this.#drawNode(body, state.members[body.id], body.id === chosen, placeOf(state, body.id));
    for (const { one, other, group, title } of this.lines) {
      const cut = isCut(state, one, other);
      const label = cut ? texts.mendLink(one, other) : texts.cutLink(one, other);
      group.classList.toggle('cut', cut);
      title.textContent = mayCut ? label : '';
      group.setAttribute('aria-label', label);
      /* With the keyboard one reaches the links of the chosen node. */
      group.setAttribute('tabindex', mayCut && (one === chosen || other === chosen) ? 0 : -1);
    }
  }

  #drawNode(body, member, isChosen, place) {
    const { role, term, name } = member;
    const look = absenceOf(member) ?? role;
    body.group.setAttribute('class', `node ${look} ${colourOf(term)}${isChosen ? ' picked' : ''}${member.isInferred ? ' inferred' : ''}`);
    const label = name ? liveTexts.member(member, liveTexts.memberIs[look]) : texts.member(member);
    body.number.textContent = name ? shortName(name) : member.id;
    body.number.classList.toggle('name', name?.length > 2);
    body.group.setAttribute('aria-label', `${label}${member.isInferred ? `, ${liveTexts.inferred}` : ''}`);
    body.group.setAttribute('aria-pressed', isChosen);
    body.number.setAttribute('y', term ? 5 : 9);
    body.term.textContent = term ? texts.term(term) : '';
    body.role.textContent = roles[look !== 'follower' ? look : place !== 'votes' ? place : member.leader ? look : 'waits'];
    const [key, value] = [...valuesOf(member)].at(-1) ?? [];
    body.value.textContent = key ? `${shortened(key)} = ${shortened(String(value))}` : '';
    const waits = this.waiting.includes(member.id);
    body.track.classList.toggle('none', !waits);
    body.wait.classList.toggle('none', !waits);
    const needed = isCandidate(member) ? this.needed : 0;
    body.votes.replaceChildren(...Array.from({ length: needed }, (_, place) => svg('circle', {
      r: 4, cx: (place - (needed - 1) / 2) * 12, class: place < member.votes.length ? 'vote yes' : 'vote',
    })));
  }

  /**
   * Draws what moves: rings and messages.
   *
   * @param flightMicros a message stays in sight so long at least, however fast it was
   */
  drawMoving(state, flightMicros) {
    for (const id of this.waiting) {
      const left = Math.max(0, Math.min(1, (state.members[id].deadline - state.micros) / WAIT_MICROS_MAX));
      const ring = this.bodies.find(body => body.id === id).wait;
      ring.setAttribute('stroke-dasharray', `${(left * RING_LENGTH).toFixed(1)} ${RING_LENGTH}`);
      ring.classList.toggle('soon', left < SOON);
    }
    const shown = new Set();
    for (const flight of state.flights) {
      const took = Math.max(flight.arrives - flight.micros, flightMicros);
      const done = (state.micros - flight.micros) / took;
      if (done >= 0 && done <= 1) shown.add(this.#drawFlight(flight, done));
    }
    for (const loss of state.losses) {
      if (state.micros - loss.micros < LOSS_SHOWN_MICROS) shown.add(this.#drawLoss(loss, state.micros));
    }
    for (const [key, drawn] of this.drawn) {
      if (shown.has(key)) continue;
      drawn.remove();
      this.drawn.delete(key);
    }
  }

  #once(key, make) {
    if (!this.drawn.has(key)) {
      const fresh = make();
      this.drawn.set(key, fresh);
      this.messages.append(fresh);
    }
    return this.drawn.get(key);
  }

  #drawFlight(flight, done) {
    const key = `flight ${flight.seq}`;
    const [x, y, degrees] = this.#onTheWay(flight, prefersCalm.matches ? 0.5 : done);
    const glyph = this.#once(key, () => {
      const made = glyphOf(flight);
      /* What stands still needs an arrow to say where it goes. */
      if (prefersCalm.matches) made.prepend(svg('path', { d: 'M11,-4l7,4l-7,4z', class: 'arrow', transform: `rotate(${degrees})` }));
      return made;
    });
    glyph.setAttribute('transform', `translate(${x.toFixed(1)},${y.toFixed(1)})`);
    return key;
  }

  #drawLoss(loss, micros) {
    const key = `loss ${loss.seq}`;
    const [x, y] = this.#onTheWay(loss, loss.why === 'cut' ? 0.5 : 0.96);
    const cross = this.#once(key, () => svg('path', { d: `M${x - 4},${y - 4}l8,8m0,-8l-8,8`, class: 'lost' }));
    cross.setAttribute('opacity', (1 - (micros - loss.micros) / LOSS_SHOWN_MICROS).toFixed(2));
    return key;
  }

  /** A point between two nodes, and the direction there; the ways there and back bend apart. */
  #onTheWay({ from, to }, done) {
    const [[x1, y1], [x2, y2]] = [this.places[from], this.places[to]];
    const length = Math.hypot(x2 - x1, y2 - y1);
    const [towardsX, towardsY] = [(x2 - x1) / length, (y2 - y1) / length];
    const along = DISC + 6 + done * (length - 2 * (DISC + 6));
    const aside = 13 * Math.sin(Math.PI * done) + 5;
    return [
      x1 + towardsX * along - towardsY * aside,
      y1 + towardsY * along + towardsX * aside,
      Math.round(Math.atan2(towardsY, towardsX) * 180 / Math.PI),
    ];
  }
}
