/* The actions and checked claims of each chapter. script.js describes the format. */
import { isCompleted, TRAVEL_MICROS } from '../clients.js';
import { configurationOf, entryAt, membersOf, votersOf } from '../model.js';
import {
  aLeaderIsElected, all, countOf, crashLeader, cutOff, everyNode, everyoneHas, followersOf, has, heal, isOnDisk, kill, lunchIs,
  lunchOf, millisPass, nothing, settled, startAll,
} from '../scenario.js';
import { chapterTexts } from './texts-story.js';

/** Longer than any election timeout. */
const PAST_TIMEOUT_MILLIS = 320;
/** Longer than an election takes. */
const STALL_MILLIS = 480;
/** An entry of this size fills a message, so it travels without the entry that follows it. */
const MESSAGE_BYTES = 1000;

const chapterOf = (id, chapter) => ({ id, clients: [], steps: {}, ...chapterTexts[id], ...chapter });

/* Actions. Nodes are given by their names in the facts. */
const sentBy = (client, action, travel = TRAVEL_MICROS) => ({ ...action, client, travel });
const writeTo = (name, value, client = 'A') => (state, facts) => [sentBy(client, lunchIs(facts[name], value))];
const writeToAll = value => state => membersOf(state).map(({ id }) => sentBy('A', lunchIs(id, value)));
const readLocally = (...ids) => () => ids.map(one => sentBy('A', { what: 'local-read', one }));
const readFromLeader = (state, { leader }) => [sentBy('A', { what: 'read', one: leader })];
const doTo = (what, name, two) => (state, facts) => [{ what, one: facts[name], two }];
const isolate = (...names) => (state, facts) => cutOff(state, names.map(name => facts[name]));

/* Conditions. */
const allCompleted = state => state.requests.every(request => isCompleted(request, state.micros));
const onLine = matches => (state, facts) => facts.news.some(line => matches(line, facts));
const aNodeBecomes = role => onLine(line => line.kind === 'role' && line.role === role);
const outcomesOf = (state, client = 'A') => state.requests.filter(request => request.client === client)
  .map(({ outcome }) => outcome?.value ?? outcome?.kind ?? 'open').join();
const clientSees = (outcomes, client) => state => outcomesOf(state, client) === outcomes;
const withRole = (state, role) => membersOf(state).filter(member => member.running && member.role === role);
const isJoint = state => configurationOf(state)?.outgoing.length > 0;
const moment = millisPass(4);

const oneServer = chapterOf('one-server', {
  isModel: true,
  members: 1,
  clients: ['A'],
  steps: {
    write: { play: [[writeToAll('soup'), allCompleted]], holds: clientSees('ok') },
    read: { play: [[readLocally(1), allCompleted]], holds: clientSees('soup') },
    crash: { play: [[all('kill'), millisPass(10)], [readLocally(1), allCompleted]], holds: clientSees('unanswered') },
  },
});

/** Each write reaches the servers that are near its client first. */
const racingWrites = () => [[1, 14, 34], [2, 34, 14], [3, 14, 34]].flatMap(([id, soupMillis, pizzaMillis]) =>
  [sentBy('A', lunchIs(id, 'soup'), soupMillis * 1000), sentBy('B', lunchIs(id, 'pizza'), pizzaMillis * 1000)]);

const threeServers = chapterOf('three-servers', {
  isModel: true,
  members: 3,
  clients: ['A', 'B'],
  steps: {
    first: { play: [[racingWrites, millisPass(15)]], holds: state => `${membersOf(state).map(lunchOf)}` === 'soup,pizza,soup' },
    second: { play: [[nothing, allCompleted]], holds: state => ['A', 'B'].every(client => outcomesOf(state, client) === 'ok,ok,ok') },
    read: { play: [[readLocally(1, 2), allCompleted]], holds: clientSees('pizza,soup') },
  },
});

const oldValue = chapterOf('old-value', {
  isModel: true,
  clients: ['A'],
  before: [[writeToAll('soup'), allCompleted]],
  cast: () => ({ absent: 5 }),
  steps: {
    five: { holds: everyoneHas('soup') },
    crash: { play: [[doTo('kill', 'absent'), moment]] },
    write: { play: [[writeToAll('pizza'), allCompleted]], holds: clientSees('ok,ok,ok,ok,unanswered') },
    read: { play: [[startAll, millisPass(10)], [readLocally(5), allCompleted]], holds: clientSees('soup') },
  },
});

const election = chapterOf('election', {
  cast: state => ({ first: membersOf(state).sort((one, other) => one.deadline - other.deadline)[0].id }),
  steps: {
    timeout: { play: [[nothing, millisPass(100)]], holds: state => withRole(state, 'follower').length === 5 },
    preVote: {
      play: [[nothing, aNodeBecomes('pre-candidate')], [nothing, millisPass(7)]],
      holds: (state, { first }) => state.members[first].role === 'pre-candidate',
    },
    candidate: { play: [[nothing, aNodeBecomes('candidate')]], holds: (state, { first }) => state.members[first].vote === first },
    requestVote: {
      play: [[nothing, (state, { first }) => everyNode(state, member => member.vote === first)]],
      holds: (state, { leader }) => !leader,
    },
    elected: { play: [[nothing, aLeaderIsElected]], holds: (state, { first, leader, term }) => leader === first && term === 1 },
    heartbeats: { play: [[nothing, millisPass(108)]], holds: settled },
  },
});

const splitVote = chapterOf('split-vote', {
  before: [[all('pause', { two: PAST_TIMEOUT_MILLIS }), millisPass(PAST_TIMEOUT_MILLIS - 4)]],
  steps: {
    candidates: {
      play: [[nothing, state => withRole(state, 'candidate').length === 5]],
      holds: state => everyNode(state, member => member.term === 1 && member.vote === member.id),
    },
    rejected: { play: [[nothing, millisPass(26)]], holds: state => everyNode(state, member => member.votes.length === 1) },
    retry: { play: [[nothing, aLeaderIsElected], [nothing, millisPass(24)]], holds: (state, { term }) => term === 2 },
  },
});

const replication = chapterOf('replication', {
  after: election,
  clients: ['A'],
  steps: {
    noOp: { holds: state => everyNode(state, member => member.last === 1 && !entryAt(member, 1).text) },
    append: { play: [[writeTo('leader', 'soup'), state => countOf(state, has('soup')) === 1]] },
    replicate: { play: [[nothing, state => everyNode(state, isOnDisk('soup'))]], holds: clientSees('open') },
    commit: { play: [[nothing, (state, { leader }) => state.members[leader].commit === 2]] },
    apply: { play: [[nothing, allCompleted]], holds: clientSees('ok') },
    followers: { play: [[nothing, everyoneHas('soup')]] },
  },
});

const leaderCrash = chapterOf('leader-crash', {
  after: replication,
  cast: (state, { leader }) => ({ old: leader }),
  steps: {
    crash: { play: [[crashLeader, millisPass(100)]], holds: state => withRole(state, 'follower').length === 4 },
    elected: { play: [[nothing, aLeaderIsElected]], holds: (state, { term }) => term === 2 },
    noOp: { play: [[nothing, settled]], holds: state => everyoneHas('soup')(state) && withRole(state, 'leader')[0].last === 3 },
    write: { play: [[writeTo('leader', 'pizza'), state => allCompleted(state) && settled(state)]], holds: clientSees('ok') },
  },
});

const leaderReturn = chapterOf('restart', {
  after: leaderCrash,
  focus: 'old',
  steps: {
    disk: { holds: (state, { old }) => state.members[old].term === 1 && !has('pizza')(state.members[old]) },
    restart: {
      play: [[startAll, millisPass(0.5)]],
      holds: (state, { old }) => state.members[old].role === 'follower' && state.members[old].term === 1,
    },
    term: { play: [[nothing, (state, { old, term }) => state.members[old].term === term]], holds: (state, { term }) => term === 2 },
    catchUp: { play: [[nothing, settled]], holds: everyoneHas('pizza') },
    redirect: { play: [[writeTo('old', 'tacos'), allCompleted]], holds: (state, { leader }) => state.requests[0].outcome.leader === leader },
  },
});

/* A leader that runs steps down before the others elect a new one, so only a stalled leader overlaps with its successor. */
const partition = chapterOf('partition', {
  after: leaderReturn,
  clients: ['A', 'B'],
  cast: (state, { leader }) => ({ old: leader, ally: followersOf(state).reduce((one, other) =>
    Math.abs(other - leader) < Math.abs(one - leader) ? other : one) }),
  steps: {
    cut: { play: [[isolate('old', 'ally'), millisPass(15)]] },
    write: { play: [[writeTo('old', 'tacos'), state => countOf(state, isOnDisk('tacos')) === 2]] },
    minority: { play: [[nothing, millisPass(30)]], holds: clientSees('open') },
    stall: { play: [[doTo('pause', 'old', STALL_MILLIS), moment]] },
    elected: { play: [[nothing, aLeaderIsElected], [nothing, millisPass(40)]] },
    majority: { play: [[writeTo('leader', 'curry', 'B'), state => isCompleted(state.requests.at(-1), state.micros)]], holds: clientSees('ok', 'B') },
    twoLeaders: {
      play: [[nothing, onLine(line => line.kind === 'resumed')], [nothing, millisPass(38)]],
      holds: state => `${withRole(state, 'leader').map(member => member.term).sort()}` === '2,3',
    },
    heal: {
      play: [[heal, state => withRole(state, 'leader').length === 1]],
      holds: (state, { old, term }) => state.members[old].term === term,
    },
    overwrite: {
      play: [[nothing, settled]],
      holds: state => everyoneHas('curry')(state) && !countOf(state, has('tacos')) && outcomesOf(state) === 'unanswered',
    },
  },
});

const proposeAll = (client, values) => (state, { leader }) => values.map(value => ({ ...lunchIs(leader, value), client }));
const responseOfOld = matches => onLine((line, { old }) =>
  line.kind === 'send' && line.message === 'AppendEntriesResponse' && line.from === old && matches(line));

/* Figure 7 of the paper. Without conflict hints the leader goes back one entry at a time, as in Figure 2. */
const logRepair = chapterOf('log-repair', {
  focus: 'old',
  before: [
    [nothing, settled],
    [isolate('leader'), millisPass(1)],
    [proposeAll('A', ['pho', 'dal', 'pie']), aLeaderIsElected],
    [proposeAll('A', ['rye', 'fig']), state => countOf(state, member => lunchOf(member) === 'fig') === 4],
    [crashLeader, aLeaderIsElected],
    [startAll, (state, { leader }) => countOf(state, member => member.commit === state.members[leader]?.last) === 4],
  ],
  cast: state => ({ old: membersOf(state).find(has('pho')).id }),
  steps: {
    diverged: { holds: (state, { old }) => state.members[old].last === 4 && state.members[old].commit === 1 },
    reject: {
      play: [[() => [{ what: 'withhold-hints' }, ...heal()], responseOfOld(line => !line.success && line.prev === 4)], [nothing, millisPass(6)]],
      holds: (state, { old, leader }) => entryAt(state.members[old], 4).term === 1 && entryAt(state.members[leader], 4).term === 2,
    },
    retry: {
      play: [[nothing, responseOfOld(line => !line.success && line.prev === 3)], [nothing, responseOfOld(line => !line.success && line.prev === 2)],
        [nothing, millisPass(6)]],
      holds: state => countOf(state, has('pho')) === 1,
    },
    match: { play: [[nothing, settled]], holds: state => everyoneHas('fig')(state) && !countOf(state, has('pho')) },
  },
});

const electionRestriction = chapterOf('election-restriction', {
  after: replication,
  focus: 'behind',
  cast: state => ({ behind: followersOf(state)[0] }),
  steps: {
    write: {
      play: [[isolate('behind'), moment], [writeTo('leader', 'pizza'), allCompleted],
        [nothing, (state, { behind }) => state.members[behind].role === 'pre-candidate']],
      holds: state => outcomesOf(state) === 'ok' && countOf(state, has('pizza')) === 4,
    },
    crash: { play: [[state => [...crashLeader(state), ...heal()], millisPass(7)]] },
    rejected: {
      play: [[nothing, onLine((line, { behind }) =>
        line.kind === 'send' && line.message === 'PreVoteResponse' && line.to === behind && !line.granted)], [nothing, millisPass(7)]],
      holds: (state, { leader }) => !leader,
    },
    elected: {
      play: [[nothing, aLeaderIsElected], [nothing, settled]],
      holds: (state, { leader, behind }) => leader !== behind && everyoneHas('pizza')(state),
    },
  },
});

const figure8 = chapterOf('figure-8', {
  before: [[nothing, settled]],
  cast: (state, { leader }) => ({ first: leader, ally: followersOf(state)[0] }),
  steps: {
    soup: {
      play: [[isolate('first', 'ally'), moment],
        [(state, { first }) => [sentBy('A', { ...lunchIs(first, 'soup'), two: MESSAGE_BYTES })], state => countOf(state, isOnDisk('soup')) === 2]],
    },
    second: {
      play: [[crashLeader, aLeaderIsElected]],
      cast: (state, { leader }) => ({ second: leader }),
      holds: (state, { second, term }) => term === 2 && !has('soup')(state.members[second]),
    },
    pizza: {
      play: [[isolate('second'), moment], [writeTo('second', 'pizza', 'B'), state => countOf(state, isOnDisk('pizza')) === 1]],
      holds: (state, { second }) => entryAt(state.members[second], 2).term === 2,
    },
    third: {
      play: [[(state, { first }) => [...crashLeader(state), ...heal(), { what: 'start', one: first }], aLeaderIsElected]],
      holds: (state, { leader, term }) => term === 3 && has('soup')(state.members[leader]),
    },
    majority: { play: [[nothing, state => countOf(state, isOnDisk('soup')) >= 3]] },
    uncommitted: { holds: state => everyNode(state, member => member.commit < 2) },
    crash: {
      play: [[state => kill(membersOf(state).filter(member => member.log.at(-1).term === 3)), millisPass(30)]],
      holds: state => countOf(state, member => member.running) === 2,
    },
    fourth: { play: [[doTo('start', 'second'), aLeaderIsElected]], holds: (state, { leader, second }) => leader === second },
    overwrite: {
      play: [[nothing, settled], [startAll, settled]],
      holds: state => everyoneHas('pizza')(state) && !countOf(state, has('soup')),
    },
  },
});

const reads = chapterOf('reads', {
  after: replication,
  clients: ['A', 'B'],
  cast: state => ({ behind: followersOf(state)[0] }),
  steps: {
    write: { play: [[isolate('behind'), moment], [writeTo('leader', 'pizza', 'B'), allCompleted]], holds: clientSees('ok', 'B') },
    stale: { play: [[(state, { behind }) => readLocally(behind)(), allCompleted]], holds: clientSees('soup') },
    confirm: { play: [[readFromLeader, millisPass(22)]], holds: clientSees('open') },
    fresh: { play: [[nothing, allCompleted]], holds: clientSees('pizza') },
    isolated: { play: [[isolate('leader'), moment], [readFromLeader, allCompleted]], holds: clientSees('rejected') },
  },
});

const preVote = chapterOf('pre-vote', {
  after: replication,
  focus: 'away',
  cast: (state, { leader }) => ({ old: leader, away: followersOf(state)[0] }),
  steps: {
    cut: { play: [[isolate('away'), aNodeBecomes('pre-candidate')]] },
    term: { play: [[nothing, millisPass(310)]], holds: state => everyNode(state, member => member.term === 1) },
    heal: { play: [[heal, settled], [nothing, millisPass(40)]], holds: (state, { old, leader, term }) => leader === old && term === 1 },
  },
});

const snapshots = chapterOf('snapshots', {
  after: replication,
  focus: 'behind',
  cast: state => ({ behind: followersOf(state)[0] }),
  steps: {
    grow: {
      play: [[doTo('kill', 'behind'), moment],
        ...['pizza', 'tacos', 'curry'].map(value => [writeTo('leader', value), state => allCompleted(state) && settled(state)])],
    },
    compact: {
      play: [[state => membersOf(state).filter(member => member.running).map(({ id }) => ({ what: 'snapshot', one: id })),
        state => countOf(state, member => member.snapshot === 5) === 4]],
    },
    send: { play: [[startAll, onLine(line => line.message === 'InstallSnapshot')], [nothing, millisPass(7)]] },
    restore: { play: [[nothing, state => everyNode(state, member => member.snapshot === 5) && settled(state)]], holds: everyoneHas('curry') },
  },
});

const membership = chapterOf('membership', {
  after: replication,
  steps: {
    join: { play: [[() => [{ what: 'join' }, { what: 'join' }], moment]] },
    catchUp: {
      play: [[(state, { leader }) => [{ what: 'change', one: leader, text: '1,2,3,4,5,6,7' }], state => everyNode(state, has('soup'))]],
      holds: state => votersOf(state).length === 5,
    },
    joint: { play: [[nothing, isJoint], [nothing, millisPass(7)]], holds: isJoint },
    done: { play: [[nothing, state => !isJoint(state) && settled(state)]], holds: state => votersOf(state).length === 7 },
  },
});

const summary = chapterOf('summary', { after: replication });

export const CHAPTERS = [
  oneServer, threeServers, oldValue, election, splitVote, replication, leaderCrash, leaderReturn, partition, logRepair,
  electionRestriction, figure8, reads, preVote, snapshots, membership, summary,
];

/** The first chapter that shows logs and files. */
export const FIRST_WITH_LOGS = CHAPTERS.indexOf(replication);
/** The first chapter that shows the timeline, because it is the first with more than one leader to compare. */
export const FIRST_WITH_TIMELINE = CHAPTERS.indexOf(leaderCrash);
/** The chapter that ends in the state in which the first screen begins. */
export const OPENING_CHAPTER = election;
