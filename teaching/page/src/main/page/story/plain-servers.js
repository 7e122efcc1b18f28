/*
 * Servers without consensus, for the chapters that explain why Raft is needed. This is a model, not Balsa's code: a server stores
 * each write on arrival and never talks to another one. It has the interface of the translated core, so that a `Run` can play it.
 */
let plainNanos = 0;
let plainRunning = [];

const plainLine = (kind, node, fields) => `${JSON.stringify({ kind, node, nanos: plainNanos, ...fields })}\n`;

function setRunning(node, running) {
  plainRunning[node] = running;
  return plainLine(running ? 'started' : 'stopped', node)
    + plainLine('state', node, { running, role: 'server', term: 0, vote: 0, leader: 0, commit: 0, durable: 0, last: 0 });
}

export const plainServers = {
  isModel: true,
  begin(seed, members) {
    plainNanos = 0;
    plainRunning = [];
    return Array.from({ length: members }, (_, place) => setRunning(place + 1, true)).join('');
  },
  run(micros) {
    plainNanos = micros * 1000;
    return '';
  },
  act(what, node, two, text) {
    if (what === 'propose') return plainRunning[node] ? plainLine('stored', node, { text }) : '';
    return setRunning(node, what === 'start');
  },
};
