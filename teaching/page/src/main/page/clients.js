/*
 * The clients of a simulated cluster. The core has no client port, so the responses are derived from what it reports, by the
 * rules of a real node: a write succeeds when its node commits it, and a read when the leader has confirmed its leadership.
 */
import { commandOf, entryAt, valuesOf } from './model.js';

/** How long a request or a response travels between a client and a node. */
export const TRAVEL_MICROS = 14_000;

/** The actions that are client requests. A local read is served from a node's state machine and never reaches the core. */
const REQUESTS = { propose: 'write', read: 'read', 'local-read': 'read' };

export const isRequest = action => Object.hasOwn(REQUESTS, action.what);

/** Returns the line, without its time, that reports that a client sends an action. @param number identifies the request in its run */
export function requestLine({ what, one, text, client = 'A', micros }, number) {
  return {
    kind: 'request', arrives: micros, number, client, to: one, operation: REQUESTS[what],
    value: commandOf({ text })?.[1], isLocal: what === 'local-read',
  };
}

/**
 * Returns the contents of a node's state machine. A simulated Raft node keeps it in memory, so it is lost in a crash and stays
 * empty after a restart until the node learns the commit index.
 */
export function appliedValuesOf(member) {
  if (member.isReal || member.role === 'server') return valuesOf(member);
  return member.running ? valuesOf({ ...member, commit: member.applied ?? member.commitIndex }) : new Map();
}

const valueAt = member => [...appliedValuesOf(member).values()].at(-1);

/** Returns whether the client has received the outcome of a request. */
export const isCompleted = (request, micros) => request.outcome !== undefined && micros >= request.completes;

function respond(request, micros, outcome) {
  if (request) Object.assign(request, { outcome, responded: micros, completes: micros + (request.travel ?? TRAVEL_MICROS) });
}

/** Marks a request that gets no response, so that its outcome is unknown. */
function abandon(request, micros) {
  Object.assign(request, { outcome: { kind: 'unanswered' }, completes: micros });
}

const withId = (open, { id }) => open.find(request => request.id === id);

/** The core numbers the requests of a node in the order of their arrival. */
function identify(open, { id, kind }) {
  const request = open.find(each => each.id === undefined && each.operation === REQUESTS[kind]);
  if (request) request.id = id;
}

/** Each function receives the open requests of the line's node. */
const PROGRESS = {
  'request-arrived'(open, { number, micros }, member) {
    const request = open.find(each => each.number === number);
    if (request && !member.running) abandon(request, micros);
    else if (request?.isLocal) respond(request, micros, { kind: 'value', value: valueAt(member) });
  },
  propose: identify,
  read: identify,
  proposed(open, line) { Object.assign(withId(open, line) ?? {}, { index: line.index, term: line.term }); },
  'read-ready'(open, line, member) {
    const value = [...valuesOf({ ...member, commit: line.index }).values()].at(-1);
    respond(withId(open, line), line.micros, { kind: 'value', value });
  },
  refused(open, line) { respond(withId(open, line), line.micros, { kind: 'rejected', leader: line.leader }); },
  commit(open, { index, micros }, member) {
    open.filter(request => request.index <= index && entryAt(member, request.index)?.term === request.term)
      .forEach(request => respond(request, micros, { kind: 'ok' }));
  },
  role(open, { micros }) { open.filter(request => request.index).forEach(request => abandon(request, micros)); },
  stopped(open, { micros }) { open.forEach(request => abandon(request, micros)); },
  stored(open, { micros }) { respond(open.find(request => request.operation === 'write'), micros, { kind: 'ok' }); },
};

/** Updates `state.requests`, which holds the requests that each client sent last. Call it after the model has read the line. */
export function foldRequests(state, line) {
  if (line.kind === 'request') {
    const kept = state.requests.filter(({ client, micros }) => client !== line.client || micros === line.micros);
    state.requests = [...kept, { ...line }];
  } else if (state.requests.length && Object.hasOwn(PROGRESS, line.kind)) {
    const open = state.requests.filter(({ to, arrives, outcome }) => to === line.node && arrives <= line.micros && !outcome);
    PROGRESS[line.kind](open, line, state.members[line.node]);
  }
}
