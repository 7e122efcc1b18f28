/* Break Raft: the student plays moves on a core that lacks one rule, until the failure that the rule prevents occurs. */
import { Attempt, MOVES_MAX, partsOf } from './attempt.js';
import { byId, html, rich, rowOf } from '../dom.js';
import { MovePanel } from './move-panel.js';
import { CHALLENGE_IDS, keyOf, parseSolutionLink, solutionLinkOf, Solutions, STUDENT_NUMBER } from './solutions.js';
import { challengeTexts } from './texts-challenges.js';

/** A step takes 100 ms of simulated time. */
const STEP_SLOWER = 7;
const RUN_SLOWER = 4;
/** The example is played as another student, so that watching it earns no credit. */
const EXAMPLE_STUDENT = 'example';
const SHORTCUTS = { d: 'deliver-once', t: 'timeout', c: 'power', x: 'isolate', w: 'client-write' };
const SOLUTIONS_FILE_BYTES_MAX = 64 * 1024;

export const isChallengeLink = link => /^break-raft(\/|$)/.test(link);

const describeMove = move => {
  const [kind, ...numbers] = partsOf(move);
  return challengeTexts.moves[kind](...numbers);
};

export class Challenges {
  isEarly = false;

  /**
   * @param parts returns the navigation between the parts of the page
   * @param notice shows an error, or hides it if the text is empty
   */
  constructor({ core, playback, parts, notice, chooses, inspects }) {
    Object.assign(this, { core, playback, parts, notice, solutions: new Solutions(core), hints: {}, unfinished: new Map() });
    this.panel = new MovePanel({ plays: move => this.play(move), undoes: count => this.#undo(count), chooses, inspects });
  }

  /**
   * Opens the introduction, a challenge, or someone's moves.
   *
   * @throws LinkError if the link is malformed; the introduction is then open
   */
  open(link) {
    const [, id] = link.split('/');
    this.challenge = CHALLENGE_IDS.includes(id) ? id : undefined;
    const { student: own } = this.solutions;
    this.#begin(own, this.unfinished.get(keyOf(id, own)) ?? []);
    if (!id || this.challenge) return;
    const { challenge, student, moves } = parseSolutionLink(this.core, link);
    this.challenge = challenge;
    this.#begin(student, moves);
  }

  /** Returns whether the student can make moves, which is not the case during a replay. */
  get isPlayable() {
    return Boolean(this.challenge) && !this.replay && this.attempt.outcome === 'OPEN';
  }

  get link() {
    if (!this.challenge) return 'break-raft';
    return solutionLinkOf(this.core, this.challenge, this.student, this.replay?.own ?? this.attempt.moves);
  }

  play(move) {
    if (!this.isPlayable) return;
    if (this.attempt.moves.length === MOVES_MAX) {
      this.notice(challengeTexts.tooManyMoves(MOVES_MAX));
      return;
    }
    this.#animate(move);
  }

  #begin(student, moves) {
    Object.assign(this, { student, replay: undefined });
    this.#show(new Attempt(this.core, this.challenge ?? 'election-restriction', student, true, moves));
  }

  #undo(count) {
    this.notice('');
    this.#begin(this.student, this.attempt.moves.slice(0, Math.max(0, this.attempt.moves.length - count)));
  }

  /** Replays moves one at a time: the example, or the student's own with the rule restored. */
  #beginReplay(isExample) {
    const { core, challenge } = this;
    const own = this.replay?.own ?? this.attempt.moves;
    const moves = isExample ? core.solution(challenge, EXAMPLE_STUDENT).split(',') : own;
    this.replay = { isExample, own, moves, played: 0, skipped: false };
    this.#show(new Attempt(core, challenge, isExample ? EXAMPLE_STUDENT : this.student, isExample));
  }

  #replayNext() {
    this.#animate(this.replay.moves[this.replay.played++]);
  }

  #replayRest() {
    const { replay, attempt } = this;
    while (replay.played < replay.moves.length) replay.skipped = !attempt.play(replay.moves[replay.played++]);
    this.#show(attempt);
  }

  #show(attempt) {
    this.attempt = attempt;
    this.playback.show(attempt, attempt.end);
    this.#judge();
    this.playback.draws(true);
  }

  #animate(move) {
    const { playback, attempt, replay } = this;
    playback.showEnd();
    const isPossible = attempt.play(move);
    if (replay) replay.skipped = !isPossible;
    this.#judge();
    playback.slower = move === 'run' ? RUN_SLOWER : STEP_SLOWER;
    if (move === 'step' || move === 'run') playback.play();
    else playback.showEnd();
  }

  #judge() {
    const { attempt, challenge, student } = this;
    this.isSolved = !this.replay && attempt.outcome === 'BROKEN' && this.solutions.offer(challenge, student, attempt.moves);
    this.drawnFor = undefined;
    this.panelFor = undefined;
    /* The controls apply to the state after the move, even while the animation is still running. */
    this.endState = structuredClone(this.playback.states.at(attempt.end));
    if (!challenge || this.replay) return;
    this.unfinished.set(keyOf(challenge, student), attempt.outcome === 'OPEN' ? [...attempt.moves] : []);
    history.replaceState(null, '', attempt.moves.length ? `#${this.link}` : `#break-raft/${challenge}`);
  }

  /** Handles a shortcut, and returns false if the key has no meaning here. */
  press(letter) {
    if (!Object.hasOwn(SHORTCUTS, letter)) return false;
    byId(SHORTCUTS[letter])?.click();
    return true;
  }

  get #isOwn() {
    return keyOf(this.challenge, this.student) === keyOf(this.challenge, this.solutions.student);
  }

  /** Draws the text and the controls. The outcome appears only when the picture has reached it. */
  check(state, playback, chosen) {
    const isAtEnd = playback.now >= this.attempt.end;
    const mode = !this.challenge || this.replay ? 'none' : this.isPlayable ? 'all' : 'undo';
    if (this.panelFor !== chosen) this.panel.draw(this.endState, chosen, mode, this.attempt.moves.length);
    this.panelFor = chosen;
    if (this.drawnFor === `${isAtEnd}`) return;
    this.drawnFor = `${isAtEnd}`;
    this.#drawText(isAtEnd);
  }

  #drawText(isAtEnd = true) {
    const panel = byId('story');
    const focused = panel.contains(document.activeElement) && document.activeElement;
    const hadOutcome = panel.querySelector('#outcome');
    panel.replaceChildren(this.parts(), ...this.challenge ? this.#drawChallenge(isAtEnd) : this.#drawIntroduction());
    const outcome = panel.querySelector('#outcome');
    if (outcome && !hadOutcome) outcome.focus();
    else if (focused) (focused.id && byId(focused.id) || panel.querySelector('h2')).focus({ preventScroll: true });
  }

  #drawIntroduction() {
    const { solutions } = this;
    const { title, introduction, challenges, studentLabel, studentHelp } = challengeTexts;
    const input = html('input', {
      id: 'student', value: solutions.student, maxlength: 40, spellcheck: 'false', autocomplete: 'off', 'aria-describedby': 'student-help',
      oninput: () => {
        const isValid = STUDENT_NUMBER.test(input.value.trim());
        this.notice(isValid ? '' : challengeTexts.badStudent);
        if (isValid) solutions.setStudent(input.value.trim());
        progress.replaceChildren(...drawProgress());
      },
    });
    const drawProgress = () => [
      html('ul', { class: 'goals' }, ...CHALLENGE_IDS.map(id =>
        html('li', { class: solutions.linkOf(id) ? 'done' : '' }, html('a', { href: `#break-raft/${id}` }, challenges[id].title),
          html('span', { class: 'unseen' }, solutions.linkOf(id) ? challengeTexts.solvedMark : '')))),
      html('div', { class: 'ways' }, ...this.#drawSave(), this.#drawLoad()),
    ];
    const progress = html('div', {}, ...drawProgress());
    return [
      html('h2', { tabindex: -1 }, title), html('p', {}, ...rich(introduction)),
      html('label', { class: 'student' }, studentLabel, input), html('p', { class: 'hint', id: 'student-help' }, studentHelp),
      progress,
    ];
  }

  #drawSave() {
    const { file, solved } = this.solutions;
    const href = `data:text/plain;charset=utf-8,${encodeURIComponent(file)}`;
    return file ? [html('a', { class: 'other', id: 'save', download: 'challenges.txt', href }, challengeTexts.save(solved.length))] : [];
  }

  #drawLoad() {
    const onchange = async ({ target: { files: [file] } }) => {
      if (!file) return;
      if (file.size > SOLUTIONS_FILE_BYTES_MAX) this.notice(challengeTexts.fileTooLarge(SOLUTIONS_FILE_BYTES_MAX));
      else this.notice(this.solutions.load(await file.text()) ? '' : challengeTexts.nothingLoaded);
      this.#drawText();
    };
    return html('label', { class: 'other' }, challengeTexts.load, html('input', { type: 'file', id: 'load', class: 'unseen', accept: '.txt', onchange }));
  }

  #drawChallenge(isAtEnd) {
    const { challenge, solutions, attempt } = this;
    const { title, rule, start, goal } = challengeTexts.challenges[challenge];
    const isOver = isAtEnd && attempt.outcome !== 'OPEN';
    const task = [
      html('p', {}, ...rich(`${rule} ${start}`)),
      html('p', { class: 'question' }, goal),
      ...this.#isOwn ? [] : [html('p', { class: 'hint' }, challengeTexts.otherStudent(this.student))],
    ];
    return [
      rowOf({ class: 'places' }, CHALLENGE_IDS.indexOf(challenge), CHALLENGE_IDS.map((id, place) => ({
        'aria-label': `${place + 1}. ${challengeTexts.challenges[id].title}`, title: challengeTexts.challenges[id].title,
        look: solutions.linkOf(id) ? 'done' : '', onclick: () => { location.hash = `break-raft/${id}`; },
      }))),
      html('h2', { tabindex: -1 }, title),
      ...this.replay ? this.#drawReplay(isAtEnd) : isOver ? this.#drawOutcome() : [...task, ...this.#drawHints()],
    ];
  }

  #drawHints() {
    const { hints } = challengeTexts.challenges[this.challenge];
    const shown = this.hints[this.challenge] ?? 0;
    const isLast = shown === hints.length;
    const onclick = () => {
      if (isLast) this.#beginReplay(true);
      else {
        this.hints[this.challenge] = shown + 1;
        this.#drawText();
      }
    };
    return [
      html('div', { 'aria-live': 'polite' }, ...hints.slice(0, shown).map(hint => html('p', { class: 'hint' }, ...rich(hint)))),
      html('div', { class: 'ways' }, html('button', { class: 'other', id: 'hint', onclick },
        isLast ? challengeTexts.watchSolution : challengeTexts.hint(shown + 1))),
    ];
  }

  #drawViolation() {
    const { property, definition } = challengeTexts.challenges[this.challenge];
    return html('p', { class: 'why', id: 'outcome', tabindex: -1 },
      html('b', { class: 'no' }, challengeTexts.violated(property)), ' ', challengeTexts.sentence(this.attempt.detail), ' ', ...rich(definition));
  }

  #drawOutcome() {
    const { attempt, challenge } = this;
    const note = text => html('p', { class: 'why', id: 'outcome', tabindex: -1 }, text);
    if (attempt.outcome === 'HALTED') return [note(challengeTexts.halted(attempt.detail))];
    if (!this.isSolved) return [note(challengeTexts.alsoWithRule(attempt.detail))];
    const next = CHALLENGE_IDS[CHALLENGE_IDS.indexOf(challenge) + 1];
    return [
      this.#drawViolation(),
      html('p', { class: 'hint' }, !this.#isOwn ? challengeTexts.otherStudent(this.student)
        : this.student ? challengeTexts.solvedFor(this.student) : challengeTexts.solvedAsPractice),
      html('div', { class: 'ways' },
        html('button', { class: 'go', id: 'restore', onclick: () => this.#beginReplay(false) }, challengeTexts.restoreRule),
        html('a', { class: 'other', href: next ? `#break-raft/${next}` : '#break-raft' }, next ? challengeTexts.next : challengeTexts.all),
        ...this.#drawSave()),
    ];
  }

  #drawReplay(isAtEnd) {
    const { isExample, own, moves, played, skipped } = this.replay;
    const { restored } = challengeTexts.challenges[this.challenge];
    const button = (id, look, text, onclick) => html('button', { id, class: look, onclick }, text);
    const back = button('back-to-own', 'other', challengeTexts.backToOwn, () => this.#begin(this.student, own));
    const introduction = html('p', {}, isExample ? challengeTexts.exampleIntroduction : challengeTexts.restoredIntroduction);
    if (played === moves.length && isAtEnd) {
      const held = html('p', { class: 'why', id: 'outcome', tabindex: -1 }, html('b', { class: 'yes' }, challengeTexts.held), ' ', ...rich(restored));
      return [isExample ? this.#drawViolation() : held, html('div', { class: 'ways' }, back)];
    }
    const last = played ? `${describeMove(moves[played - 1])}${skipped ? challengeTexts.skipped : ''}` : '';
    return [
      introduction,
      html('p', { class: 'question', role: 'status' }, challengeTexts.replayed(played, moves.length, last)),
      html('div', { class: 'ways' },
        button('next-move', 'go', challengeTexts.nextMove, () => played < moves.length ? this.#replayNext() : this.playback.showEnd()),
        button('all-moves', 'other', challengeTexts.allMoves, () => this.#replayRest()), back),
    ];
  }
}
