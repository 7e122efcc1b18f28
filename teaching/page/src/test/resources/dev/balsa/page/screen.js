/* What OnScreenTest and ReplayTest evaluate in the page. */
globalThis.onScreen = (() => {
  const all = selector => [...document.querySelectorAll(selector)];
  const PICTURE = '#ring .disc, #ring .role, #logs tbody th';

  function isSeen(part) {
    const { left, right, top, bottom } = part.getBoundingClientRect();
    if (left < 0 || top < -0.5 || right > innerWidth || bottom > innerHeight + 0.5) return false;
    const region = part.closest('#ring') ?? part;
    return [top + 2, bottom - 2].every(y => region.contains(document.elementFromPoint((left + right) / 2, y)));
  }

  /** Names the elements that are missing, outside the window or covered. */
  function unseen(selector) {
    if (!all(selector).length) return [`${selector} is missing`];
    const count = all(selector).filter(part => !isSeen(part)).length;
    return count ? [`${count} of ${selector}`] : [];
  }

  const picture = () => unseen(document.documentElement.matches('.early') ? '#ring .disc, #ring .role' : PICTURE);

  /** Checks the picture at the top of the page, and again with each of the given parts scrolled into view. */
  function whileReading(scene, selector) {
    scrollTo(0, 0);
    const found = picture();
    for (const part of all(selector).filter(each => each.checkVisibility())) {
      part.scrollIntoView({ block: 'nearest' });
      found.push(...picture(), ...isSeen(part) ? [] : [`“${part.textContent.slice(0, 20)}”`]);
    }
    return [...new Set(found)].map(each => `${scene}: ${each}`);
  }

  function* opening() {
    balsa.visit('');
    yield* [...picture(), ...unseen('#story > *, #play, #slower')];
  }

  /** The logs are longest at the end of a chapter. StoryTest checks every step. */
  function* story() {
    for (const { id, sentences } of balsa.chapters) {
      balsa.visit(`${id}/${Object.keys(sentences).length}`);
      yield* [...picture(), ...unseen('#step, .controls > :not(:disabled)')].map(each => `${id}: ${each}`);
    }
  }

  /** Shows a question as the first of an attempt that follows a complete one. */
  function ask(question) {
    const others = balsa.questions.filter(other => other !== question).slice(0, 9);
    localStorage.setItem('balsa.quiz-attempt', JSON.stringify([question, ...others].map(({ id, options }) => ({ id, shown: Object.keys(options) }))));
    localStorage.setItem('balsa-quiz', JSON.stringify({ schema: 2, items: [question, ...others].map(({ id }) => ({ id, answer: '' })) }));
    balsa.visit('quiz');
  }

  function* quiz() {
    for (const question of balsa.questions) {
      ask(question);
      all('.answers button')[0].click();
      all('#proof')[0].click();
      balsa.playback.pause();
      yield* [...picture(), ...unseen('#demonstration')].map(each => `${question.id}: ${each}`);
    }
  }

  function* exercises() {
    balsa.visit('free-play');
    yield* whileReading('free play', '.goals li, #node button');
    balsa.visit('break-raft');
    for (const { hash } of all('.goals a')) {
      balsa.visit(hash.slice(1));
      yield* whileReading(hash, '#story .question, #hint, #moves button');
    }
  }

  function* recording() {
    const ids = [1, 2, 3, 4, 5];
    const state = { kind: 'state', nanos: 0, running: true, term: 1, leader: 1, commit: 1, durable: 1, last: 1, entries: [[1, 1, '']] };
    balsa.sources.openText([
      { kind: 'recording', schema: 1, members: ids.map(id => ({ id, name: `etcd-${id}`, address: `${id}` })) },
      ...ids.map(node => ({ ...state, node, role: node === 1 ? 'leader' : 'follower' })),
    ].map(line => JSON.stringify(line)).join('\n'));
    yield* whileReading('recording', '#story h2, .members button, #whose');
  }

  return { unseen, whileReading, violations: part => [...{ opening, story, quiz, exercises, recording }[part]()].join('\n') };
})()
