/* Describes the events of a real cluster, one sentence at a time. */
import { isInternal } from '../model.js';
import { Narration } from '../narration.js';

/** A screen reader cannot announce everything; these come first. */
const IMPORTANT_EVENTS = new Set(['leader', 'leads', 'committed', 'killed', 'interrupted', 'silent']);

export class TapeNarration extends Narration {
  #committed = 0;
  /** The indexes of the uncommitted entries that contain a client's command. */
  #commands = new Set();
  /** The term of the latest election that has been described. */
  #term = 0;
  /** The nodes that have started or campaigned, and have not found a leader since. */
  #searching = new Set();
  /** Whether each node was running when it was last reported. */
  #runs = new Map();
  /** Whether each member is a learner. */
  #members;

  /** @param happened the sentences for this cluster */
  constructor({ happened }) {
    super(happened);
  }

  add(lines) {
    for (const line of lines) {
      const [key, ...facts] = this.#describe(line) ?? [];
      const text = key && this.happened[key](...facts);
      if (text && this.sentences.at(-1)?.text !== text) this.sentences.push({ micros: line.micros, text, matters: IMPORTANT_EVENTS.has(key) });
    }
  }

  #describe(line) {
    const { kind, node } = line;
    const ran = this.#runs.get(node);
    if (['started', 'stopped', 'state'].includes(kind)) this.#runs.set(node, line.running ?? kind === 'started');
    /* A member without events shows only in its state that it has stopped or returned. */
    if (kind === 'state' && line.running && ran === false) return ['returned', node];
    if (kind === 'state' && !line.running && ran && line.inferred) return ['silent', node];
    switch (kind) {
      case 'started':
        this.#searching.add(node);
        return [line.entries?.length ? 'restarted' : 'started', node];
      case 'stopped': return [['interrupted', 'silent'].includes(line.why) ? line.why : 'killed', node];
      case 'role': case 'state': return this.#describeRole(line);
      case 'leader': return line.leader && line.leader !== node && this.#searching.delete(node) ? ['follows', node, line.leader, line.term] : undefined;
      case 'persist':
        for (const [index, , text] of line.entries) if (index > this.#committed && text && !isInternal({ text })) this.#commands.add(index);
        return undefined;
      case 'commit': return this.#describeCommit(line.index);
      case 'members': return this.#describeMembers(line.members);
      case 'restore-snapshot': return ['restored', node, line.index];
      case 'dropped': return [kind, node, line.count];
      case 'starting': case 'paused': case 'resumed': case 'cut': case 'mended': case 'continued': return [kind, node];
      default: return undefined;
    }
  }

  /** Without the members' event streams, an election shows only in their polled state. */
  #describeRole({ kind, node, role, term }) {
    if (role === 'follower' || kind === 'state' && (role !== 'leader' || term <= this.#term)) return undefined;
    if (role === 'leader') {
      this.#term = term;
      this.#searching.clear();
    } else this.#searching.add(node);
    /* A state does not say when its leader was elected. */
    return [kind === 'state' ? 'leads' : role, node, term];
  }

  #describeCommit(commit) {
    if (commit <= this.#committed) return undefined;
    this.#committed = commit;
    const committed = [...this.#commands].filter(index => index <= commit);
    committed.forEach(index => this.#commands.delete(index));
    return committed.length ? ['committed', committed.at(-1)] : undefined;
  }

  #describeMembers(members) {
    const before = this.#members;
    this.#members = new Map(members.map(({ id, learner }) => [id, Boolean(learner)]));
    if (!before) return undefined;
    const [changed, isLearner] = [...this.#members].find(([id, learner]) => before.get(id) !== learner) ?? [];
    if (changed) return [isLearner ? 'learner' : 'voter', changed];
    const removed = [...before.keys()].find(id => !this.#members.has(id));
    return removed ? ['removed', removed] : undefined;
  }
}
