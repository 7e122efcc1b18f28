/* Message glyphs for the picture and the legend. The shape indicates the type, and the color indicates the term. */
import { colorOf, html, svg } from '../dom.js';
import { texts } from '../texts.js';

const ENTRIES_DRAWN_MAX = 4;
const ENTRY = 14;
const LETTER = 7.3;

const sign = (look, text) => [svg('circle', { r: 8.5, class: look }), svg('text', { y: 4, class: look }, text)];

function squares(entries) {
  const drawn = entries.slice(0, ENTRIES_DRAWN_MAX);
  return drawn.map(([, term], place) => svg('rect', {
    x: (place - drawn.length / 2) * (ENTRY + 1), y: -ENTRY / 2, width: ENTRY, height: ENTRY, rx: 3.5,
    class: `full ${colorOf(term)}`,
  }));
}

function shapesOf({ message, entries = [], success, granted }) {
  switch (message) {
    case 'AppendEntries': return entries.length ? squares(entries) : [svg('circle', { r: 4.5, class: 'full' })];
    case 'AppendEntriesResponse': return success ? [svg('circle', { r: 3.5, class: 'open' })] : sign('open', '✕');
    case 'InstallSnapshot': return [svg('rect', { x: -17, y: -9, width: 34, height: 18, rx: 5, class: 'full' })];
    case 'PreVote': return sign('open', '?');
    case 'PreVoteResponse': return sign('open', granted ? '✓' : '✕');
    case 'RequestVote': return sign('full', '?');
    case 'RequestVoteResponse': return sign('full', granted ? '✓' : '✕');
    default: return sign('full', '!');
  }
}

export const glyphOf = message => svg('g', { class: `message ${colorOf(message.term)}` }, ...shapesOf(message));

/** Returns the glyph of a client request or response: a word in a box. */
export function wordGlyphOf(word) {
  const width = (word.length + 2) * LETTER;
  return svg('g', { class: 'word' }, svg('rect', { x: -width / 2, y: -10, width, height: 20, rx: 10 }), svg('text', { y: 4 }, word));
}

const ELECTION_SAMPLES = [
  [texts.legend.preVote, { message: 'PreVote' }],
  [texts.legend.requestVote, { message: 'RequestVote' }],
  [texts.legend.granted, { message: 'RequestVoteResponse', granted: true }],
  [texts.legend.rejected, { message: 'RequestVoteResponse', granted: false }],
  [texts.legend.heartbeat, { message: 'AppendEntries' }],
  [texts.legend.acknowledged, { message: 'AppendEntriesResponse', success: true }],
];
const ALL_SAMPLES = [...ELECTION_SAMPLES, [texts.legend.appendEntries, { message: 'AppendEntries', entries: [[1, 0]] }]];

/** @param isEarly whether the story has not reached log replication yet */
export const legendOf = isEarly => (isEarly ? ELECTION_SAMPLES : ALL_SAMPLES).map(([name, message]) => {
  const sample = svg('svg', { viewBox: '-10 -10 20 20' }, glyphOf({ ...message, term: 0 }));
  return html('span', {}, sample, name);
});
