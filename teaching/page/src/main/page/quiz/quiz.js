/* The quiz: ten questions drawn at random, each with a demonstration. The best attempt is remembered and can be saved. */
import { byId, html, rich, rowOf } from '../dom.js';
import { recall, remember } from '../memory.js';
import { leaderOf } from '../model.js';
import { QUESTIONS } from './questions.js';
import { openScenario, playWatched } from '../scenario.js';
import { quizTexts } from './texts-quiz.js';

const ASKED = 10;
const RESULT_SCHEMA = 2;
const RESULT_KEY = 'balsa-quiz';

function shuffled(all) {
  const left = [...all];
  return all.map(() => left.splice(Math.floor(Math.random() * left.length), 1)[0]);
}

/** Counts the correct answers. The saved file has no score, because `lab grade` computes it from its own key. */
const scoreOf = ({ items }) =>
  items.filter(({ id, answer }) => QUESTIONS.some(question => question.id === id && question.correct === answer)).length;

const isCorrect = question => question.chosen === question.correct;
const feedbackOn = question => isCorrect(question) ? quizTexts.correct : quizTexts.incorrect;

/** On a phone, the text that appears below the options would be off screen. */
const revealFeedback = id => byId(id).scrollIntoView({ block: 'nearest' });

/** Returns the best attempt so far in the format of quiz.json, or undefined. */
function bestResult() {
  try {
    const result = JSON.parse(recall(RESULT_KEY));
    return result?.schema === RESULT_SCHEMA && result.items.length === ASKED ? result : undefined;
  } catch {
    return undefined;
  }
}

export class Quiz {
  /** @param changed called when the quiz must be redrawn @param picks called with the target node of an action */
  constructor({ playback, picks, changed }) {
    Object.assign(this, { playback, picks, changed });
    this.#begin();
  }

  #begin() {
    this.place = 0;
    this.asked = shuffled(QUESTIONS).slice(0, ASKED).map(question =>
      ({ ...question, shown: shuffled(Object.keys(question.options)), chosen: undefined }));
  }

  get isOver() {
    return this.place === this.asked.length;
  }

  /** Returns this attempt in the format of quiz.json. */
  get result() {
    return { schema: RESULT_SCHEMA, items: this.asked.map(({ id, chosen }) => ({ id, answer: chosen })) };
  }

  #answer(question, chosen) {
    question.chosen = chosen;
    this.changed();
    revealFeedback('why');
  }

  #goTo(place) {
    Object.assign(this, { place, demonstrated: undefined });
    this.playback.pause();
    if (this.isOver) {
      const best = bestResult();
      if (!best || scoreOf(this.result) >= scoreOf(best)) remember(RESULT_KEY, JSON.stringify(this.result));
    }
    this.changed();
    scrollTo(0, 0);
  }

  /** Plays the run that demonstrates the answer. */
  #show(question) {
    const { proof } = question;
    this.demonstrated = question;
    this.changed();
    revealFeedback('demonstration');
    openScenario(proof, this.playback);
    this.picks(leaderOf(this.playback.state)?.id ?? 1);
    playWatched(proof.play, this.playback, this.picks, () => this.changed());
  }

  draw() {
    return this.isOver ? this.#drawResult() : this.#drawQuestion(this.asked[this.place]);
  }

  #drawPlaces() {
    const last = this.asked.findIndex(({ chosen }) => chosen === undefined);
    return rowOf({ class: 'places' }, this.place, this.asked.map((question, place) => ({
      'aria-label': quizTexts.place(place + 1, question.chosen && feedbackOn(question)),
      look: !question.chosen ? '' : isCorrect(question) ? 'done' : 'done wrong',
      disabled: last >= 0 && place > last,
      onclick: () => this.#goTo(place),
    })));
  }

  #drawQuestion(question) {
    const { chosen, correct, options } = question;
    const isAnswered = chosen !== undefined;
    return [
      this.#drawPlaces(),
      html('h2', { class: 'question', tabindex: -1 }, question.question),
      html('div', { class: 'answers', role: 'group', 'aria-label': question.question }, ...question.shown.map(option => html('button', {
        class: `${option === chosen ? 'chosen' : ''} ${isAnswered && option === correct ? 'right' : ''}`,
        /* The explanation needs the space of the other options. */
        hidden: isAnswered && option !== chosen && option !== correct,
        disabled: isAnswered, onclick: () => this.#answer(question, option),
      }, options[option]))),
      ...isAnswered ? this.#drawWhy(question) : [html('p', { class: 'hint' }, quizTexts.hint)],
    ];
  }

  #drawWhy(question) {
    const verdict = html('b', { class: isCorrect(question) ? 'yes' : 'no' }, feedbackOn(question));
    return [
      html('p', { class: 'why', id: 'why' }, verdict, ' ', ...rich(question.why), ` (${question.source})`),
      html('div', { class: 'ways' },
        html('button', { class: 'go', 'aria-describedby': 'why', onclick: () => this.#goTo(this.place + 1) },
          this.place + 1 < this.asked.length ? quizTexts.next : quizTexts.finish),
        html('button', { class: 'other', id: 'proof', onclick: () => this.#show(question) }, quizTexts.show)),
      ...this.demonstrated === question ? [html('p', { class: 'hint', id: 'demonstration' }, question.run)] : [],
    ];
  }

  #drawResult() {
    const score = scoreOf(this.result);
    const best = bestResult() ?? this.result;
    const file = `data:application/json,${encodeURIComponent(`${JSON.stringify(best, null, 2)}\n`)}`;
    return [
      this.#drawPlaces(),
      html('h2', { class: 'question score', tabindex: -1 }, quizTexts.score(score, ASKED)),
      html('p', {}, score === ASKED ? quizTexts.allCorrect : quizTexts.review),
      html('p', {}, ...rich(quizTexts.best(scoreOf(best), ASKED))),
      html('div', { class: 'ways' },
        html('button', { class: 'go', onclick: () => { this.#begin(); this.#goTo(0); } }, quizTexts.again),
        html('a', { class: 'other', download: 'quiz.json', href: file }, quizTexts.save)),
    ];
  }
}
