/* The text of the inspector. Field names are those of Figure 2 in the Raft paper. */
const rpcNameOf = message => message.replace('Response', ' response');

function outcomeOf({ message, entries = [], success, granted }) {
  const carried = ['empty', `entry ${entries[0]?.[0]}`][entries.length] ?? `entries ${entries[0][0]} to ${entries.at(-1)[0]}`;
  if (message === 'AppendEntries') return `AppendEntries, ${carried}`;
  if (message === 'AppendEntriesResponse') return success ? 'AppendEntries accepted' : 'AppendEntries rejected';
  if (message.endsWith('Response')) return `${message === 'PreVoteResponse' ? 'PreVote' : 'Vote'} ${granted ? 'granted' : 'denied'}`;
  return message;
}

export const inspectorTexts = {
  close: 'Close',
  drop: 'Drop',
  delay: 'Delay',
  leavesStory: 'If you delay or drop it, the run continues in free play.',
  heading: ({ message, from, to }) => `${rpcNameOf(message)}, ${from} → ${to}`,
  summary: flight => `${flight.from} → ${flight.to}: ${outcomeOf(flight)}`,
  entry: (index, term, command) => `${index}: ${command || 'no-op'} (term ${term})`,
  moreEntries: count => `and ${count} more`,
  noEntries: 'empty',
  notes: {
    AppendEntries: 'The follower accepts this request only if its log has an entry at prevLogIndex with the term prevLogTerm (§5.3). '
      + 'A request without entries serves as a heartbeat.',
    AppendEntriesResponse: 'If success is false because the logs differ, the leader lowers nextIndex and tries again (§5.3). '
      + 'If the term is higher than its own, the leader steps down (§5.1).',
    RequestVote: 'A node grants at most one vote per term, and only if the candidate’s log is at least as up-to-date as its own (§5.2, §5.4.1).',
    RequestVoteResponse: 'A candidate wins with the votes of a majority, including its own (§5.2).',
    PreVote: 'Asks whether the receiver would grant its vote in the next term. The receiver changes nothing (dissertation §9.6).',
    PreVoteResponse: 'A node starts an election only if a majority would vote for it (dissertation §9.6).',
    InstallSnapshot: 'The leader has discarded entries that this follower needs, so it sends its snapshot instead (§7).',
    TimeoutNow: 'The leader asks this follower to start an election immediately (dissertation §3.10).',
  },

  node: ({ id, running, role }) => `Node ${id}, ${running ? role : 'stopped'}`,
  noVote: 'none',
  log: (last, term) => last ? `ends at index ${last}${term ? `, term ${term}` : ''}` : 'empty',
  forNode: (id, value) => `${id}:\u00a0${value}`,
  nodeNote({ running, role, progress }) {
    if (!running) return 'This is what the node’s disk holds. commitIndex is volatile and is lost.';
    return role === 'leader' && progress
      ? 'For each follower, nextIndex is the next index to send, and matchIndex is the highest index known to be replicated there.'
      : 'Raft requires the first three fields to be stored on disk. commitIndex is the index of the highest entry that this node knows to be committed.';
  },
};
