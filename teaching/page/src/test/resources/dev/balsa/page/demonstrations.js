/* What QuizTest evaluates in the page: each caption of the quiz, as a pattern that the events of its demonstration must match. */
globalThis.demonstrations = (() => {
  /** Writes each event as a word, such as `leader:2`, `commit:2:4` (node 2, index 4) or `follower:5:AppendEntries` (the cause). */
  function wordsOf(lines) {
    const causes = {};
    return lines.flatMap(({ kind, node, role, message, from, index, entries = [] }, place) => {
      /* The first message of a turn is the one that a deposed leader reacts to. */
      if (kind === 'received' && (lines[place - 1]?.kind !== 'received' || lines[place - 1].node !== node)) causes[node] = message;
      if (kind === 'role') return role === 'follower' ? `follower:${node}:${causes[node]}` : `${role}:${node}`;
      if (kind === 'persist') return lines[place].start ? `compact:${node}` : entries.map(([, , text]) => `store:${node}:${/"(\w+)"}/.exec(text)?.[1] ?? (text.replace(' ', '-') || 'no-op')}`);
      if (kind === 'send' || kind === 'lost') return `${message}:${from}`;
      if (kind === 'commit') return `commit:${node}:${index}`;
      return ['state', 'progress', 'persisted', 'received', 'configuration'].includes(kind) ? [] : `${kind}:${node ?? 0}`;
    });
  }

  const times = (count, ...parts) => Array(count).fill(parts).flat();
  /** No such event occurs between the events before and after this. */
  const no = word => ({ word });
  const ANY = '\\d';
  const NEW = '(?<new>\\d)';
  const SAME = '\\k<new>';

  /** `L` is the leader at the beginning, and `F` any other node. */
  const ORDERS = {
    'random-timeouts': [no('leader'), `candidate:${ANY}`, `leader:${ANY}`, no('leader')],
    'heartbeats': [...times(24, no('pre-candidate|store'), 'AppendEntries:L'), no('pre-candidate|store')],
    'split-vote': [no('leader'), `candidate:${NEW}`, no('leader'), `leader:${SAME}`, no('leader')],
    'term-number': ['cut', ...times(4, 'paused:F'), ...times(4, no('leader|stopped'), 'candidate:F'),
      no('leader|stopped'), 'candidate', no('leader|stopped'), 'leader', no('leader|stopped')],
    'persistent-vote': [...times(2, no('started'), 'stopped:F'), ...times(2, 'started:F'), no('stopped|candidate')],
    'lone-node': [...times(4, no('leader|started'), 'PreVote:1'), no('leader'), 'started:2', 'leader:[12]'],
    'higher-term': ['cut', 'paused:L', no('resumed'), 'leader:F', no('follower:L'), 'resumed:L', no('follower:L|leader'),
      'follower:L:AppendEntries', no('leader')],
    'leader-restarts': ['stopped:L', `leader:${NEW}`, `store:${SAME}:pizza`, no('started'), `commit:${SAME}:4`, 'started:L', 'store:L:pizza', 'commit:L:4'],
    'four-nodes': ['stopped:F', 'store:L:soup', no('stopped'), 'commit:L:2', 'stopped:F', 'store:L:pizza', no('commit')],
    'two-failures': [...times(2, no('store'), 'stopped:F'), ...times(3, no('commit'), `store:${ANY}:soup`), 'commit:L:2'],
    'three-groups': ['cut', 'store:L:soup', no('commit|leader'), 'follower:L', no('commit|leader')],
    'when-committed': [...times(2, 'paused:F'), ...times(3, no('commit|store'), `store:${ANY}:soup`), no('store|resumed'), 'commit:L:2'],
    'learning-commit': [no('commit'), 'commit:L:2', no('commit'), 'AppendEntries:L', ...times(4, 'commit:F:2')],
    'write-to-follower': [no('store'), 'propose:F', no('store'), 'refused:F', no('store')],
    'why-a-log': [`started:${NEW}`, `store:${SAME}:pizza`, `store:${SAME}:tacos`, `commit:${SAME}:4`],
    'log-matching': ['cut', 'store:L:soup', no('commit|store'), 'store:F:soup', no('commit|store'), 'cut', 'store:L:pizza', no('commit|store')],
    'conflicting-entries': [no('store'), 'healed', 'store:F:no-op', 'store:F:soup', 'commit:F:3'],
    'minority-leader': ['cut', ...times(2, no('leader'), `store:${ANY}:soup`), no('healed|commit'), 'leader:F', no('store:L'), 'healed', 'store:L:pizza'],
    'leader-completeness': [no('leader'), 'stopped:L', `leader:${NEW}`, no(`store:${SAME}:soup`)],
    'up-to-date': [no('leader'), 'healed', ...times(2, no('leader'), 'RequestVoteResponse'), 'leader'],
    'figure-8': [no('commit|leader'), 'stopped:L', no('commit'), 'leader:F', 'store:F:pizza', 'commit:F', 'store:L:pizza'],
    'no-op': [no('commit'), 'stopped:L', no('commit'), `leader:${NEW}`, `store:${SAME}:no-op`, no('commit'), `commit:${SAME}:3`],
    'power-failure': [no('stopped'), 'commit:L:2', ...times(5, no('started|commit'), 'stopped'), ...times(5, 'started'), 'leader', ...times(5, `commit:${ANY}:[3-9]`)],
    'timing': ['paused:L', no('resumed'), `leader:${NEW}`, 'resumed:L', no('leader'), `paused:${SAME}`, no('resumed'), 'leader', `resumed:${SAME}`, no('leader')],
    'lost-response': ['store:L:soup', no('commit'), 'stopped:L', `leader:${NEW}`, `commit:${SAME}:3`, `store:${SAME}:pizza`, no('commit'),
      `stopped:${SAME}`, 'leader', `store:${SAME}:no-op`],
    'follower-read': ['cut', ...times(4, `store:${ANY}:pizza`), no('store')],
    'leader-read': ['cut', 'read:L', no('read-ready|refused'), 'follower:L', no('read-ready'), 'refused:L', no('read-ready')],
    'snapshot': [...times(4, no('started'), 'compact'), `started:${NEW}`, 'InstallSnapshot:L', `restore-snapshot:${SAME}`],
    'joint-consensus': ['started:4', 'started:5', 'store:L:joint', no('commit:L:5'), 'commit:L:4', 'commit:L:5'],
    'pre-vote': ['cut', `pre-candidate:${NEW}`, ...times(7, no('candidate|healed'), `PreVote:${SAME}`), no('candidate'), 'healed', no('candidate|follower:L')],
  };

  function patternOf(order, leader) {
    const word = text => `(?:${text.replace(/:L\b/g, `:${leader}`).replace(/:F\b/g, `:[^${leader}]`)})(?::\\S+)? `;
    const gap = part => part?.word ? `(?:(?!${word(part.word)})\\S+ )*?` : '(?:\\S+ )*?';
    return new RegExp(`^${order.map((part, place) => part.word ? '' : gap(order[place - 1]) + word(part)).join('')}${gap(order.at(-1))}$`);
  }

  /** Returns the events of a demonstration if they are not in the order of its caption. */
  function fault({ id, proof }, seed) {
    const { playback } = balsa;
    balsa.broken([{ ...proof, play: [], holds: () => true }], seed);
    const known = playback.run.lines.length;
    const leader = playback.state.members.filter(each => each?.running && each.role === 'leader').sort((one, other) => other.term - one.term)[0];
    const holds = !balsa.broken([proof], seed).length;
    const words = wordsOf(playback.run.lines.slice(known));
    const isInOrder = patternOf(ORDERS[id], leader?.id ?? 0).test(`${words.join(' ')} `);
    return holds && isInOrder ? [] : [`${id}, ${holds ? 'out of order' : 'false'}: ${words.filter(each => !/^[A-Z]/.test(each)).join(' ')}`];
  }

  return { faults: seed => balsa.questions.flatMap(question => fault(question, seed)).join('\n') };
})()
