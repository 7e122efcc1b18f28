/* Shows the Figure 2 fields of the node or message that was clicked. */
import { byId, html } from '../dom.js';
import { commandOf, entryAt, inFlight, positionOf } from '../model.js';
import { inspectorTexts } from './texts-inspector.js';

const ENTRIES_LISTED_MAX = 4;

function entriesText(entries, omitted = 0) {
  const listed = entries.slice(0, ENTRIES_LISTED_MAX).map(([index, term, text]) =>
    inspectorTexts.entry(index, term, commandOf({ text })?.join(' = ') ?? text));
  const more = entries.length + omitted - listed.length;
  return [...listed, ...more ? [inspectorTexts.moreEntries(more)] : []].join('\n') || inspectorTexts.noEntries;
}

/** Fields that a recording lacks are undefined, and are left out. */
function messageFields({ message, term, from, prev, prevTerm, entries = [], omitted, commit, success, granted, lastIndex, lastTerm, index }) {
  const candidate = { candidateId: from, lastLogIndex: lastIndex, lastLogTerm: lastTerm };
  return {
    term,
    ...{
      AppendEntries: { leaderId: from, prevLogIndex: prev, prevLogTerm: prevTerm, 'entries[]': entriesText(entries, omitted), leaderCommit: commit },
      AppendEntriesResponse: { success },
      RequestVote: candidate,
      PreVote: candidate,
      RequestVoteResponse: { voteGranted: granted },
      PreVoteResponse: { voteGranted: granted },
      InstallSnapshot: { leaderId: from, lastIncludedIndex: index },
    }[message],
  };
}

/** Returns a node's fields by their names in Figure 2. A field that is lost or unknown is undefined. */
export function nodeFields(member) {
  const { running, role, term, vote, last, commitIndex, applied, progress } = member;
  const column = place => running && role === 'leader' ? progress?.map(row => inspectorTexts.forNode(row[0], row[place])).join('  ') : undefined;
  return {
    currentTerm: term,
    votedFor: vote || inspectorTexts.noVote,
    'log[]': inspectorTexts.log(last, entryAt(member, last)?.term),
    commitIndex: running ? commitIndex : undefined,
    lastApplied: running ? applied : undefined,
    'nextIndex[]': column(1),
    'matchIndex[]': column(2),
  };
}

export class Inspector {
  /** @param acts called with `drop` or `delay`, the sender, the receiver and the message's position on that link */
  constructor({ acts }) {
    this.acts = acts;
    addEventListener('keydown', ({ key }) => { if (key === 'Escape') this.close(); });
  }

  showNode(id) {
    Object.assign(this, { id, flight: undefined, drawn: undefined });
  }

  showMessage(flight) {
    Object.assign(this, { id: undefined, flight, drawn: undefined, opener: document.activeElement, takesFocus: true });
  }

  close() {
    if (byId('inspector').contains(document.activeElement)) this.opener?.focus();
    Object.assign(this, { id: undefined, flight: undefined });
    byId('inspector').hidden = true;
  }

  /** @param mayAct whether messages can be dropped and delayed */
  draw(state, run, mayAct) {
    /* Another run, such as the next step of the story, has other messages and needs the space. */
    if (this.drawn && run !== this.run) this.close();
    this.run = run;
    const member = state.members[this.id];
    const flight = this.flight && inFlight(state).find(each => each.seq === this.flight.seq);
    if (!member && !this.flight) {
      this.close();
      return;
    }
    const { nameOf = String, head } = run;
    const named = this.flight && { ...this.flight, from: nameOf(this.flight.from), to: nameOf(this.flight.to) };
    const heading = member ? inspectorTexts.node(member) : inspectorTexts.heading(named);
    const isForOperator = head && !head.files;
    const note = member ? inspectorTexts.nodeNote(member) : isForOperator ? '' : inspectorTexts.notes[named.message] ?? '';
    const fields = Object.entries(member ? nodeFields(member) : messageFields(named)).filter(([, value]) => value !== undefined);
    const position = mayAct && flight?.flight ? positionOf(state, flight) : 0;
    const shown = JSON.stringify([heading, note, fields, position]);
    if (shown === this.drawn) return;
    this.drawn = shown;
    const close = html('button', { class: 'plain', 'aria-label': inspectorTexts.close, onclick: () => this.close() }, '✕');
    const act = what => html('button', { id: `${what}-message`, onclick: () => {
      this.close();
      this.acts(what, flight.from, flight.to, position);
    } }, inspectorTexts[what]);
    const hadFocus = this.takesFocus || byId('inspector').contains(document.activeElement);
    byId('inspector').replaceChildren(
      html('h3', {}, html('b', { id: 'inspected' }, heading), close),
      html('dl', {}, ...fields.flatMap(([name, value]) => [html('dt', {}, name), html('dd', {}, `${value}`)])),
      html('p', {}, note),
      ...position && document.documentElement.matches('.reading') ? [html('p', {}, inspectorTexts.leavesStory)] : [],
      ...position ? [html('div', { class: 'button-row' }, act('delay'), act('drop'))] : []);
    byId('inspector').hidden = false;
    if (hadFocus) close.focus({ preventScroll: true });
    this.takesFocus = false;
  }
}
