/*
 * Every text of the page, but for those of its frame, of the story, of the quiz and of real clusters. *Stars* make a word bold,
 * _underscores_ mark speech and the words of the Raft paper. `{name}` functions get what they need to know.
 */
export const texts = {
  nothingYet: 'Nothing has happened yet.',
  goOn: 'Go on',
  toTheQuiz: 'Ten questions',
  yes: 'Yes.',
  no: 'Not quite.',
  copyLink: 'Copy link',
  copied: 'Copied',
  inTheAddress: 'It is in the address',
  play: 'Play',
  pause: 'Pause',
  slower: times => times === 1 ? 'as fast as it is' : `${times} times slower`,
  millis: micros => micros < 1e6 ? `${(micros / 1e3).toFixed(1)} ms` : `${(micros / 1e6).toFixed(3)} s`,
  atTime: micros => `at ${(micros / 1e3).toFixed(0)} milliseconds`,

  badLink: (part, value, allowed) =>
    `This link cannot be opened: “${part}” is “${String(value ?? '').slice(0, 40)}”, but may be: ${allowed}. Ask for a new link.`,
  runTooLongForLink: 'This run is too long for a link: 200 actions at most. Go back to an earlier moment and copy from there.',

  roles: {
    follower: 'follows', waits: 'waits', learns: 'learns', out: 'no vote', 'pre-candidate': 'would I win?', candidate: 'wants votes', leader: 'leads', stopped: 'stopped',
  },
  member: ({ id, running, role, term, commit, last }) =>
    `Node ${id}, ${running ? role : 'stopped'}, term ${term}, ${commit} of ${last} entries committed`,
  term: term => `term ${term}`,
  cutLink: (one, other) => `Cut the link between ${one} and ${other}`,
  mendLink: (one, other) => `Mend the link between ${one} and ${other}`,

  legend: {
    preVote: 'would I win?', vote: 'vote for me', yes: 'yes', heartbeat: 'heartbeat', entry: 'new entry', stored: 'have it',
  },

  snapshot: 'snapshot',
  snapshotOf: (id, index) => `Node ${id} keeps a snapshot in place of the entries up to ${index}`,
  entry: (index, { term }, isCommitted, isDurable, id) => `Entry ${index}, term ${term}, ${
    isCommitted ? 'committed' : `not committed as far as node ${id} knows`}${isDurable ? '' : ', not on disk yet'}`,
  noEntry: 'no entry',
  emptyEntry: '–',
  nodeColumn: 'node',

  title: id => `Node ${id}`,
  stoppedButDisk: 'stopped; its disk remains',
  emptyFile: 'empty',
  leaderIsNow: address => `Leader is now: ${address ?? 'None'}`,
  ask: id => `Ask node ${id}`,
  crash: id => `Crash node ${id}`,
  start: id => `Start node ${id}`,
  cutOff: id => `Cut node ${id} off`,
  reconnect: id => `Reconnect node ${id}`,
  mendAll: 'Mend all links',
  lead: id => `Have node ${id} lead`,
  giveVote: id => `Give node ${id} a vote`,
  takeVote: id => `Take node ${id}’s vote`,

  happened: {
    preCandidate: id => `*Node ${id}* has waited long enough. It asks: would I win?`,
    candidate: (id, term) => `*Node ${id}* would win, so it asks for votes in term ${term}.`,
    leader: (id, term) => `*Node ${id}* leads term ${term}.`,
    proposed: (id, index) => `*Node ${id}* writes entry ${index} and sends it on.`,
    committed: index => `Entry ${index} is on the disks of a majority: *committed*.`,
    stopped: id => `*Node ${id}* has crashed.`,
    started: id => `*Node ${id}* starts again from what its disk holds.`,
    empty: id => `*Node ${id}* starts with an empty disk.`,
    cut: 'Links are cut: messages across them are lost.',
    mended: 'A link works again.',
    healed: 'All links work again.',
    differs: (id, prev) => `*Node ${id}* has no such entry ${prev}. The leader goes back.`,
    agrees: (id, match) => `*Node ${id}* agrees up to entry ${match}, and takes over the rest.`,
    replaced: (id, first) => `From entry ${first} on, *node ${id}* takes those of its leader.`,
    learns: ids => ids.length === 1
      ? `*Node ${ids}* gets the log, and has no vote yet.` : `*Nodes ${ids.join(' and ')}* get the log, and have no vote yet.`,
    joint: (before, after) => `*Two majorities* decide now: one of the ${before}, one of the ${after}.`,
    vote: count => `From now on ${count} nodes vote.`,
    handsOver: (from, to) => `*Node ${from}* hands over: node ${to} shall stand at once.`,
    snapshot: (id, index) => `*Node ${id}* replaces its entries up to ${index} by a snapshot.`,
    snapshotSent: from => `The entries are deleted, so *node ${from}* sends its snapshot.`,
    restored: (id, index) => `*Node ${id}* has the state after entry ${index}, without the entries.`,
    refused: (id, leader) =>
      leader ? `*Node ${id}* does not lead. Ask node ${leader}.` : `*Node ${id}* knows of no leader, and writes nothing.`,
  },

  parts: { all: 'What to do', story: 'Story', quiz: 'Quiz', free: 'Your turn' },

  free: {
    title: 'Your turn',
    text: 'Choose a node, crash it, cut it off, or click a link between two. Go back in time and do something else: '
      + 'that is another run.',
    canYou: 'Can you …',
    goals: [
      'Make a leader give up without crashing it',
      'Make an entry vanish that was written',
      'Stop all writes with as few crashes as you can',
      'Then have five equal logs again',
    ],
  },

  sent: {
    title: 'A run that was sent to you',
    same: 'It is *the same run*: the same seed and the same steps gave the same result here, to the bit.',
    otherBuild: 'It was made with another build of Balsa, and went differently here. *This is another run.*',
    different: 'The result differs from what the link says. *This is another run*: the link was changed.',
    text: 'Play it from the beginning, or go to any moment and do something else.',
  },
};
