/* The log table, with a column for each index and a row for each node. */
import { byId, colorOf, html, shortened } from '../dom.js';
import { commandOf, entryAt, isInternal, membersOf } from '../model.js';
import { liveTexts } from '../live/texts-live.js';
import { texts } from '../texts.js';

const COLUMNS_MIN = 6;
/** Older columns are left out, so that a long log costs no more to draw than a short one. */
const COLUMNS_MAX = 60;
/** The most columns that fit on a screen. Older ones are not needed during playback. */
const COLUMNS_SEEN_MAX = 18;
/** With more rows than this, the row height is reduced. */
const FULL_HEIGHT_ROWS_MAX = 5;

/** The search for columns looks no further back than this many entries. */
const ENTRIES_SCANNED_MAX = 600;
const TICKS_IN_FLIGHT_MAX = 32;

/** Returns an entry's label: the value in the lesson, which writes only one key, and the key for an operator. */
function wordOf(entry, showsKey) {
  if (!entry.text) return texts.emptyEntry;
  if (isInternal(entry)) return liveTexts.internal;
  /* A real node truncates a long command, which is then no longer valid JSON. */
  const [key, value] = commandOf(entry) ?? /^\{"(.*?)(?:": "?(.*))?$/.exec(entry.text)?.slice(1) ?? [entry.text];
  if (showsKey || value === undefined) return shortened(key);
  return value === null ? liveTexts.deleted : shortened(typeof value === 'string' ? value : JSON.stringify(value));
}

function entryKeyOf(entry, isCommitted) {
  if (!entry) return 'unknown';
  return !entry.text || isInternal(entry) ? `internal ${isCommitted}` : undefined;
}

/** Returns a key that is equal for adjacent indexes that can share a column, or undefined if an index needs its own. */
function mergeKeyOf(members, index) {
  /* A conflict between logs is never folded away. */
  if (new Set(members.flatMap(member => entryAt(member, index)?.term ?? [])).size > 1) return undefined;
  const cells = members.map(member => {
    const entry = entryAt(member, index);
    if (index <= member.snapshot) return 'snapshot';
    /* With ten lease ticks per second, the ones in flight would split the last column in every frame. */
    const isTicking = member.name && member.running && index - member.last < TICKS_IN_FLIGHT_MAX;
    if (!entry && isTicking && index > member.last) return entryKeyOf(entryAt(member, member.last), true);
    return entry || index <= member.last ? entryKeyOf(entry, isTicking || index <= member.commit) : 'none';
  });
  return index > Math.max(...members.map(member => member.last)) || cells.includes(undefined) ? undefined : cells.join();
}

/** Returns the last columns as ranges of indexes. Runs of internal or unknown entries are folded, so that they do not displace the writes. */
function columnsOf(members, count) {
  const last = Math.max(COLUMNS_MIN, ...members.map(member => member.last));
  const columns = [];
  for (let index = last; index > Math.max(0, last - ENTRIES_SCANNED_MAX); index--) {
    const key = members[0].isReal ? mergeKeyOf(members, index) : undefined;
    if (key && key === columns[0]?.key) columns[0].from = index;
    else if (columns.length === count) break;
    else columns.unshift({ from: index, to: index, key });
  }
  return columns;
}

export class Logs {
  constructor({ chooses }) {
    this.chooses = chooses;
    this.title = byId('logs-title').textContent;
    this.drawn = '';
    this.cells = new Map();
  }

  /**
   * @param moves whether time is advancing, so that new entries are highlighted
   * @param labels the labels of a real cluster
   */
  draw(state, moves, labels) {
    const members = membersOf(state);
    const columns = columnsOf(members, moves ? COLUMNS_SEEN_MAX : COLUMNS_MAX);
    const is = JSON.stringify([labels?.logs, columns, members.map(member => {
      const { id, name, running, role, commit, durable, last, snapshot, isLogUnknown, isUnobserved } = member;
      return [id, name, running, role, commit, running && durable, last, snapshot, isLogUnknown, isUnobserved, columns.map(({ to }) => entryAt(member, to))];
    })]);
    if (is === this.drawn) return;
    this.drawn = is;
    this.before = this.cells;
    this.cells = new Map();
    byId('logs-title').textContent = labels?.logs ?? this.title;
    byId('logs').replaceChildren(
      html('thead', {}, html('tr', {}, html('th', { class: 'corner' }, labels?.column ?? texts.nodeColumn),
        ...columns.map(({ from, to, key }) => html('th', { scope: 'col', class: key && 'folded' }, from < to ? `${from}–${to}` : `${to}`)))),
      html('tbody', {}, ...members.map(member => this.#row(member, columns, moves))));
    byId('logs').classList.toggle('long', columns.length > COLUMNS_MIN);
    byId('logs').classList.toggle('many', members.length > FULL_HEIGHT_ROWS_MAX);
    this.showLast();
  }

  /** Scrolls to the newest entries. */
  showLast() {
    byId('logs').parentElement.scrollLeft = byId('logs').scrollWidth;
  }

  #row(member, columns, moves) {
    const leads = member.running && member.role === 'leader';
    const role = leads ? texts.roles.leader : member.running || member.isStarting || member.isUnobserved || member.facts.isSilent ? '' : texts.roles.stopped;
    const choose = () => this.chooses(member.id);
    const cells = member.isLogUnknown ? [html('td', { class: 'unknown', colspan: columns.length }, liveTexts.unknownLog)] : [
      ...this.#snapshot(member, columns.filter(({ to }) => to <= member.snapshot).length),
      ...columns.filter(({ to }) => to > member.snapshot).map(column => this.#cell(member, column, moves))];
    return html('tr', {}, html('th', { scope: 'row', class: leads ? 'leads' : '', onclick: choose },
      `${member.name ?? member.id} `, html('small', {}, role)), ...cells);
  }

  /** Returns the cell that replaces the compacted entries. */
  #snapshot({ id, snapshot, values, isReal }, colspan) {
    if (!colspan) return [];
    /* The content of a real snapshot is not observed. */
    if (isReal) return [html('td', { class: 'snapshot', colspan }, texts.snapshot)];
    const state = [...values].map(([key, value]) => `${key} = ${value}`).join(', ');
    return [html('td', { class: 'snapshot', colspan, title: texts.snapshotOf(id, snapshot) }, state || texts.snapshot)];
  }

  #cell(member, { from, to, key: mergeKey }, moves) {
    const index = Math.max(from, Math.min(to, member.last));
    const entry = entryAt(member, index);
    const key = `${member.id}/${index}`;
    if (!entry) {
      return index <= member.last
        ? html('td', { class: 'unknown', title: liveTexts.unseenEntry }, liveTexts.unseenEntryMark)
        : html('td', { class: 'none', 'aria-label': texts.noEntry });
    }
    const isCommitted = index <= member.commit;
    if (mergeKey) {
      const title = liveTexts.internalEntries(index - from + 1);
      return html('td', { class: `folded ${isCommitted ? 'committed' : 'written'}`, title, 'aria-label': title }, liveTexts.foldedMark);
    }
    const isDurable = !member.running || index <= member.durable;
    const is = `${entry.term} ${entry.text} ${isCommitted}`;
    const looks = ['entry', colorOf(entry.term), isCommitted ? 'committed' : 'written', isDurable ? '' : 'unsynced',
      isInternal(entry) ? 'internal' : moves && this.before.get(key) !== is ? 'fresh' : ''];
    this.cells.set(key, is);
    return html('td', {
      class: looks.filter(look => look).join(' '),
      title: member.isReal ? liveTexts.entry(index, entry, isCommitted) : texts.entry(index, entry, isCommitted, isDurable, member.id),
    }, wordOf(entry, Boolean(member.name)), ' ', html('sup', {}, `${entry.term}`));
  }
}
