/*
 * The quiz questions. Options are shown in random order. Question and option ids are saved in quiz.json and graded against
 * quiz-key.properties in the lab module, so change an id whenever its meaning changes. `run` describes the demonstration.
 */
const inPaper = section => `Raft paper, ${section}`;
const STEPS_DOWN = 'In Balsa, a leader that cannot reach a majority also steps down (dissertation, §6.2).';

export const questionTexts = {
  'random-timeouts': {
    question: 'Why does each node choose its election timeout at random?',
    options: {
      'split-votes': 'To make split votes rare and quickly resolved',
      'fairness': 'To give every node an equal share of time as leader',
      'safety': 'To rule out two leaders in the same term',
      'best-log': 'To let the node with the best log time out first',
    },
    correct: 'split-votes', source: inPaper('§5.2'),
    why: 'Usually one node times out first and wins before the others become candidates. Randomness only helps Raft make progress: '
      + 'two leaders in one term are ruled out because each node votes once and a majority is needed.',
    run: 'Five followers start together, each with a different election timeout. One of them becomes the leader.',
  },
  'heartbeats': {
    question: 'No client has sent a request for a long time. Why do the followers not start an election?',
    options: {
      'append-entries': 'The leader keeps sending them empty AppendEntries requests',
      'polling': 'They poll the leader, and it keeps responding',
      'fixed-term': 'A term has a fixed length, and it has not expired',
      'idle': 'Their timers run only while a request is pending',
    },
    correct: 'append-entries', source: inPaper('§5.2'),
    why: 'Empty AppendEntries requests are _heartbeats_, and each one resets the follower’s election timer. Followers are passive, and a term '
      + 'lasts until some node starts a new election.',
    run: 'The cluster is idle for longer than any election timeout. Each heartbeat resets a follower’s timer.',
  },
  'split-vote': {
    question: 'Several candidates split the votes, and none has a majority. What happens next?',
    options: {
      'new-term': 'A node times out and starts an election in a new term',
      'most-votes': 'The candidate with the most votes becomes the leader',
      'tie-break': 'The candidate with the lowest id becomes the leader',
      'revote': 'The voters change their votes until one candidate has a majority',
    },
    correct: 'new-term', source: inPaper('§5.2'),
    why: 'A vote cannot be changed within a term, so this term ends without a leader. The new election timeouts are random, which '
      + 'makes another split unlikely.',
    run: 'All five nodes are candidates and have voted for themselves. A leader is elected in a later term.',
  },
  'term-number': {
    question: 'Yesterday the cluster was in term 1. Today it is in term 3. What must have happened?',
    options: {
      'elections': 'Elections were started',
      'leaders': 'Two new leaders were elected',
      'entries': 'Two entries were committed',
      'crash': 'At least one leader crashed',
    },
    correct: 'elections', source: inPaper('§5.1'),
    why: 'A new term begins when a node becomes a candidate. The election may fail, so a term can have no leader at all, and an election needs no crash: '
      + 'a slow node or network can trigger one.',
    run: 'The leader is cut off, and the others stall. The term rises at least twice, but no node crashes, and only one new leader is elected.',
  },
  'persistent-vote': {
    question: 'Why must a node write its vote to disk before it responds to RequestVote?',
    options: {
      'vote-twice': 'After a restart, it could otherwise vote twice in one term',
      'recount': 'The candidate may ask for the votes to be counted again',
      'find-leader': 'After a restart, it needs the vote to find the current leader',
      'log-entry': 'A vote is a log entry and has to be replicated',
    },
    correct: 'vote-twice', source: inPaper('Figure 2 and §5.2'),
    why: 'A node that forgot its vote could help two candidates reach a majority in the same term. That is why _currentTerm_ and '
      + '_votedFor_ are persistent state, like the log.',
    run: 'The followers that voted for the leader lose power. They restart with the same term and the same vote.',
  },
  'lone-node': {
    question: 'You start only one node of a three-node cluster. Why does it not become the leader?',
    options: {
      'majority': 'It needs votes from two of the three nodes',
      'all': 'The first election needs all three nodes',
      'own-vote': 'A candidate may not vote for itself',
      'empty-log': 'A node with an empty log cannot be elected',
    },
    correct: 'majority', source: inPaper('§5.2'),
    why: 'A candidate needs a majority of the full cluster, not of the nodes that it can reach. It votes for itself, so one more '
      + 'node is enough.',
    run: 'Node 1 times out repeatedly without winning. When node 2 starts, one of the two is elected.',
  },
  'higher-term': {
    question: 'A leader was paused for a while. It resumes and receives AppendEntries with a higher term. What does it do?',
    options: {
      'step-down': 'It adopts that term and becomes a follower',
      'reject': 'It rejects the message, since it was elected first',
      'challenge': 'It starts a new election to win back its role',
      'compare-logs': 'It remains the leader if it has the longer log',
    },
    correct: 'step-down', source: inPaper('§5.1'),
    why: 'Terms act as a logical clock. A node that sees a higher term knows that it is out of date, so it updates its own term and '
      + 'becomes a follower, whatever its log contains.',
    run: 'The leader is cut off and paused, and the others elect a new one. It resumes, receives AppendEntries, and becomes a follower.',
  },
  'leader-restarts': {
    question: 'The leader crashes, and another node is elected. What happens when the old leader restarts?',
    options: {
      'follower': 'It starts as a follower and receives the entries that it missed',
      'resumes': 'It resumes as the leader, since its role is on disk',
      'election': 'It must run in an election against the new leader',
      'wipes': 'It discards its whole log and copies the new leader’s',
    },
    correct: 'follower', source: inPaper('§5.2 and Figure 2'),
    why: 'Every node starts as a follower: its term, its vote and its log are on disk, but its role is not. The new leader’s AppendEntries '
      + 'requests bring its term and its log up to date.',
    run: 'The leader crashes, and its successor commits a new value. The old leader restarts and catches up.',
  },
  'four-nodes': {
    question: 'A cluster has four nodes. At most how many can fail while it continues to commit entries?',
    options: { none: 'None', one: 'One', two: 'Two', three: 'Three' },
    correct: 'one', source: inPaper('§2 and §5.3'),
    why: 'A majority of four is three. If two were enough, two halves of the cluster could commit different entries. So four nodes '
      + 'tolerate no more failures than three do.',
    run: 'After one crash, a write is committed. After a second crash, the next write is not.',
  },
  'two-failures': {
    question: 'What is the smallest cluster that can still commit entries after any two of its nodes fail?',
    options: { three: 'Three nodes', four: 'Four nodes', five: 'Five nodes', six: 'Six nodes' },
    correct: 'five', source: inPaper('§2 and §5.1'),
    why: 'The remaining nodes must be a majority of the full cluster, and three of five are. In general, tolerating _f_ failures '
      + 'takes 2_f_ + 1 nodes.',
    run: 'Two of five nodes crash. The other three commit a write.',
  },
  'three-groups': {
    question: 'A network partition splits nine nodes into three groups of three. Which groups can commit new entries?',
    options: {
      'none': 'None of the three groups',
      'leader': 'Only the group with the leader',
      'each': 'Each group, with two votes of three',
      'first': 'The first to hold an election',
    },
    correct: 'none', source: inPaper('§2 and §5.2'),
    why: 'A majority of nine is five, and no group has five nodes. Raft gives up availability rather than consistency until enough '
      + 'nodes can communicate again.',
    run: 'The network splits into three groups. The leader cannot commit a write, and no group elects a new leader. '
      + STEPS_DOWN,
  },
  'when-committed': {
    question: 'A leader appends a client’s command to its log. What is the earliest moment at which it can commit the entry?',
    options: {
      'majority': 'When a majority of the nodes have stored it',
      'all': 'When every follower has stored it',
      'leader': 'When it is on the leader’s own disk',
      'applied': 'When a majority of the nodes have applied it',
    },
    correct: 'majority', source: inPaper('§5.3'),
    why: 'An entry from the leader’s current term is committed once a majority has stored it, so a slow follower delays nothing. '
      + 'Nodes apply an entry only after it is committed.',
    run: 'Two followers are paused. The leader commits the entry when it and the other two have stored it.',
  },
  'learning-commit': {
    question: 'How does a follower learn that an entry in its log is committed?',
    options: {
      'leader-commit': 'From the commit index in a later AppendEntries request',
      'count': 'By counting acknowledgments from the other followers',
      'on-arrival': 'On arrival, since leaders send only committed entries',
      'commit-rpc': 'From a separate Commit request, which it must acknowledge',
    },
    correct: 'leader-commit', source: inPaper('§5.3 and Figure 2'),
    why: 'Only the leader counts acknowledgments. Every AppendEntries request, including a heartbeat, carries its commit index in '
      + 'the field _leaderCommit_.',
    run: 'The leader commits the entry first. The followers commit it when its next requests arrive.',
  },
  'write-to-follower': {
    question: 'A client sends a write to a follower. What does the follower do?',
    options: {
      'redirect': 'It rejects the write and tells the client which node is the leader',
      'append': 'It appends the write and informs the leader later',
      'replicate': 'It replicates the write to a majority itself',
      'election': 'It starts an election so that it can handle the write',
    },
    correct: 'redirect', source: inPaper('§5.1 and §8'),
    why: 'Only the leader decides the order of commands, and entries flow only from the leader to the followers. Some systems '
      + 'forward the request to the leader instead, which has the same effect.',
    run: 'A follower receives a write and rejects it. No log changes.',
  },
  'why-a-log': {
    question: 'Why do the state machines of all nodes go through the same states?',
    options: {
      'same-order': 'They apply the same commands in the same order',
      'copy-state': 'The leader sends its whole state after each write',
      'compare': 'They compare their states and keep the majority’s',
      'timestamps': 'They keep the value with the latest timestamp',
    },
    correct: 'same-order', source: inPaper('§2'),
    why: 'Raft replicates a log of commands. The state machines are deterministic, so the same sequence of commands produces the '
      + 'same states, even on a node that applies them much later.',
    run: 'A node that missed two writes restarts, receives both entries, and reaches the same state as the others.',
  },
  'log-matching': {
    question: 'Two logs each contain an entry with index 2 and term 1. What follows?',
    options: {
      'prefix': 'The logs are identical up to and including index 2',
      'committed': 'The entry at index 2 has been committed',
      'whole': 'The logs are identical from start to end',
      'entry-only': 'The commands at index 2 match, but earlier ones may not',
    },
    correct: 'prefix', source: inPaper('§5.3'),
    why: 'By the _Log Matching Property_, the logs agree up to that entry. A leader creates at most one entry per index in its term, and a follower accepts '
      + 'entries only if the preceding entry matches the leader’s.',
    run: 'The leader reaches only one follower, and later none. Their logs match through index 2, which is not committed.',
  },
  'conflicting-entries': {
    question: 'At the same index, a follower and the leader have entries from different terms. What does the follower do?',
    options: {
      'truncate': 'It deletes its entry and all that follow, and takes the leader’s',
      'longer': 'It keeps its entries if its log is the longer one',
      'merge': 'It moves its own entries behind the leader’s',
      'replace-one': 'It replaces that entry and keeps the ones after it',
    },
    correct: 'truncate', source: inPaper('§5.3'),
    why: 'The leader finds the last index at which the two logs agree, and the follower replaces everything after it. This is safe '
      + 'because an entry that conflicts with the current leader’s log cannot have been committed.',
    run: 'A former leader with six uncommitted entries rejoins. The new leader’s entries replace them.',
  },
  'minority-leader': {
    question: 'A partition leaves the leader of five nodes with one follower. A client immediately sends it a write. What happens?',
    options: {
      'uncommitted': 'It appends the entry but cannot commit it',
      'commits': 'It commits the entry, since both nodes have stored it',
      'merged': 'It commits the entry, and the logs are merged later',
      'blocks-others': 'The other three must wait for it before they commit anything',
    },
    correct: 'uncommitted', source: inPaper('§5.3'),
    why: 'Two of five are not a majority, so the client receives no confirmation. The other three can elect a leader in a higher '
      + 'term, whose entries then overwrite this one.',
    run: 'Two nodes store the entry, while the other three elect a leader. After the partition heals, the entry is overwritten.',
  },
  'leader-completeness': {
    question: 'Why does a newly elected leader already have every committed entry?',
    options: {
      'up-to-date': 'No node votes for a candidate whose log is less up-to-date than its own',
      'longest': 'No node votes for a candidate whose log contains fewer entries than its own',
      'collects': 'The voters send it the missing entries together with their votes',
      'everywhere': 'An entry is committed only when every node has stored it',
    },
    correct: 'up-to-date', source: inPaper('§5.4.1 and §5.4.3'),
    why: 'The majority that stored the entry and the majority that votes have a node in common. That node votes only for '
      + 'a log at least as up-to-date as its own (last term first, then length), and such a log contains the entry.',
    run: 'Two nodes miss a committed entry, and the leader crashes. The new leader is one of the nodes that have the entry.',
  },
  'up-to-date': {
    question: 'Log A ends at index 7 with an entry from term 1. Log B ends at index 4 with one from term 2. Which is more up-to-date?',
    options: {
      'later-term': 'B, because its last term is later',
      'longer': 'A, because it has more entries',
      'commit-index': 'The one with the higher commit index',
      'current-term': 'The one whose node has the higher current term',
    },
    correct: 'later-term', source: inPaper('§5.4.1'),
    why: 'A voter first compares the terms of the last entries. Length decides only between logs that end in the same term, because '
      + 'a long log may be full of entries that were never committed.',
    run: 'Three nodes remain, so a candidate needs every vote. A node with a shorter log wins, and even the node with the longest log votes for it.',
  },
  'figure-8': {
    question: 'A leader has replicated an entry from an earlier term to three of five nodes. When can it consider the entry committed?',
    options: {
      'own-term': 'When it has committed a later entry from its own term',
      'now': 'Now, because a majority of the nodes have stored the entry',
      'timeout': 'When an election timeout has passed without a new leader',
      'never': 'Never; it must append the command again',
    },
    correct: 'own-term', source: inPaper('§5.4.2 and Figure 8'),
    why: 'A majority is not enough: a node whose log ends in a later term may still be elected and overwrite the entry. So a leader '
      + 'counts replicas only for entries from its own term; earlier entries are committed along with them.',
    run: 'A majority stores an entry from an earlier term. The nodes with an entry from the current term crash, and the next '
      + 'leader overwrites the earlier entry.',
  },
  'no-op': {
    question: 'Why does a new leader append a no-op entry, which has no command, at the start of its term?',
    options: {
      'commit-earlier': 'Committing it also commits all earlier entries',
      'confirm-election': 'The election is not valid until that entry is committed',
      'heartbeat': 'Every heartbeat has to carry at least one log entry',
      'discard': 'It tells the followers to discard all uncommitted entries',
    },
    correct: 'commit-earlier', source: inPaper('§8 and §5.4.2'),
    why: 'A new leader has every committed entry but may not know which ones they are, and it counts replicas only for entries from '
      + 'its own term. The no-op gives it such an entry without waiting for a client.',
    run: 'The leader crashes before it commits an entry. Its successor commits that entry together with its no-op.',
  },
  'power-failure': {
    question: 'All five nodes lose power at the same moment and restart with their disks intact. Which committed entries are lost?',
    options: {
      'none': 'No committed entry is lost',
      'unapplied': 'Those that were not yet applied',
      'since-snapshot': 'Those since the last snapshot',
      'not-everywhere': 'Those that some follower lacked',
    },
    correct: 'none', source: inPaper('Figure 2 and §5.4'),
    why: 'A node writes an entry to disk before it acknowledges it, so every committed entry is on a majority of the disks. The next '
      + 'leader has them all, and the state machines are rebuilt from the log.',
    run: 'All nodes lose power just after the leader commits an entry. They restart, elect a leader, and apply the entry.',
  },
  'timing': {
    question: 'Messages start to take longer than the election timeout. What can go wrong?',
    options: {
      'availability': 'The cluster may be unable to keep a leader and commit entries',
      'two-leaders': 'Two leaders may be elected in the same term',
      'lost-entries': 'Committed entries may be overwritten',
      'order': 'Nodes may apply the entries in different orders',
    },
    correct: 'availability', source: inPaper('§5.6'),
    why: 'Raft’s safety never depends on timing, but its availability does. A leader lasts only if its heartbeats arrive well within '
      + 'the election timeout.',
    run: 'Two leaders in turn stall for longer than the election timeout and are replaced. The committed entry survives.',
  },
  'lost-response': {
    question: 'A client sends a write, and the leader crashes before it responds. Will the write take effect?',
    options: {
      'unknown': 'Possibly; the client cannot tell',
      'no': 'No; otherwise there would be a response',
      'yes': 'Yes, provided that the leader stored it',
      'rolled-back': 'No; the next leader rolls it back',
    },
    correct: 'unknown', source: inPaper('§8'),
    why: 'The outcome depends on whether the entry survives in a later leader’s log. So the client gives each command a serial number '
      + 'and reuses it on a retry, which lets the state machine recognize a command that it has already executed.',
    run: 'Two leaders in turn crash before they respond. The first write takes effect, and the second does not.',
  },
  'follower-read': {
    question: 'A follower in a minority partition serves a read from its own state machine. What can the client get?',
    options: {
      'stale': 'A committed value that may be out of date',
      'latest': 'Only the latest committed value',
      'uncommitted': 'A value that was never committed',
      'rolled-back': 'A value that a later leader will roll back',
    },
    correct: 'stale', source: inPaper('§5.3 and §8'),
    why: 'A state machine applies only committed entries, but the majority may have committed newer ones. A read that must not be '
      + 'stale has to involve the leader.',
    run: 'The majority commits a new value. The isolated follower’s state machine still holds the previous one.',
  },
  'leader-read': {
    question: 'Why does a leader exchange heartbeats with a majority before it responds to a read?',
    options: {
      'deposed': 'A newer leader may have been elected without its knowledge',
      'vote-on-value': 'It returns the value that most of the nodes report',
      'followers-apply': 'The followers must apply the latest entry first',
      'lock': 'The followers must block writes during the read',
    },
    correct: 'deposed', source: inPaper('§8'),
    why: 'A leader that has been replaced could return stale data. Responses from a majority prove that no newer leader had been '
      + 'elected when the read arrived.',
    run: 'An isolated leader receives a read. It cannot reach a majority, so it never returns a value. ' + STEPS_DOWN,
  },
  'snapshot': {
    question: 'A follower needs entries that the leader has already discarded from its log. How does it catch up?',
    options: {
      'install-snapshot': 'The leader sends a snapshot, then the later entries',
      'skip': 'It skips them and continues with the later entries',
      'peers': 'It requests the entries from another follower',
      'rebuild': 'The leader reconstructs the entries from its state machine',
    },
    correct: 'install-snapshot', source: inPaper('§7'),
    why: 'A snapshot contains the state that the discarded entries produced. The leader sends it with InstallSnapshot, and normal '
      + 'log replication continues from there.',
    run: 'While one node is down, the others compact their logs. The node restarts and receives a snapshot.',
  },
  'joint-consensus': {
    question: 'A cluster grows from three nodes to five. Why is it unsafe to switch directly to the new configuration?',
    options: {
      'disjoint': 'Two disjoint majorities could each elect a leader',
      'even': 'The cluster would briefly have an even number of nodes',
      'terms': 'The new nodes would reset the term to zero',
      'recommit': 'Entries stored on only three nodes would be rolled back',
    },
    correct: 'disjoint', source: inPaper('§6 and Figure 10'),
    why: 'The nodes cannot all switch at the same moment, and two of the old three need not overlap with three of the new five, so one term could have two leaders. In '
      + '_joint consensus_, every decision needs a majority of both configurations.',
    run: 'Two nodes join. The leader commits the joint configuration and then the new one.',
  },
  'pre-vote': {
    question: 'PreVote is an extension of Raft: a node first asks whether it could win an election. Which problem of basic Raft does this solve?',
    options: {
      'disruption': 'A rejoining node forcing a healthy leader to step down',
      'two-leaders': 'Two leaders being elected in the same term',
      'stale-leader': 'A node with an outdated log becoming the leader',
      'split-votes': 'Candidates ever splitting the votes',
    },
    correct: 'disruption', source: 'Ongaro’s dissertation, §9.6',
    why: 'Without PreVote, an isolated node increments its term at every timeout, and that term deposes the leader when the node '
      + 'rejoins. Basic Raft already keeps outdated nodes from winning; PreVote only improves availability.',
    run: 'An isolated follower times out repeatedly but keeps its term. When it rejoins, the leader is undisturbed.',
  },
};
