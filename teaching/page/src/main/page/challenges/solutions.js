/* A student's solutions, and the links that carry them. `balsa lab grade` reads the same links. */
import { MOVES_MAX } from './attempt.js';
import { LinkError } from '../link.js';
import { challengeTexts } from './texts-challenges.js';
import { work } from '../work.js';

export const CHALLENGE_IDS = Object.keys(challengeTexts.challenges);
export const STUDENT_NUMBER = /^[\w./-]{0,40}$/;
const SOLUTION_LINK = /^break-raft\/([a-z-]+)\?student=([\w./-]{0,40})&start=(\d{1,7})&core=([0-9a-f]{8})&moves=(.*)$/;
const STUDENT_KEY = 'balsa.student';
const SOLUTIONS_KEY = 'balsa.challenges';
const LINKS_KEPT_MAX = 100;
const LINK_CHARACTERS_MAX = 200 + 12 * MOVES_MAX;

/** Student numbers are compared without regard to case, as in grading. */
export const isSameStudent = (one, other) => one.toUpperCase() === other.toUpperCase();

export const solutionLinkOf = (core, challenge, student, moves) =>
  `break-raft/${challenge}?student=${student}&start=${core.startId(challenge, student)}&core=${core.BUILD}&moves=${moves}`;

/**
 * Parses an untrusted link, without its `#`.
 *
 * @throws LinkError if it is malformed
 */
export function parseSolutionLink(core, link) {
  const [, challenge, student, start, build, moves] = link.length <= LINK_CHARACTERS_MAX && SOLUTION_LINK.exec(link) || [];
  const fault = challenge ? core.checkMoves(challenge, moves) : challengeTexts.incomplete;
  if (fault) throw new LinkError(challengeTexts.badLink(fault));
  if (Number(start) !== core.startId(challenge, student)) throw new LinkError(challengeTexts.badLink(challengeTexts.otherStart));
  return { link, challenge, student, build, moves: moves.split(',').filter(move => move) };
}

export class Solutions {
  constructor(core) {
    this.core = core;
  }

  get student() {
    const student = work.browser.text(STUDENT_KEY);
    return STUDENT_NUMBER.test(student) ? student : '';
  }

  set student(student) {
    work.browser.setText(STUDENT_KEY, student);
  }

  /** Returns the current student's solutions, by challenge. They are not replayed, so each keeps the credit that it was given. */
  get solved() {
    const own = this.#saved.filter(({ student }) => isSameStudent(student, this.student));
    return new Map(CHALLENGE_IDS.flatMap(id => own.filter(({ challenge }) => challenge === id)).map(each => [each.challenge, each]));
  }

  get #saved() {
    return this.#parse(work.browser.text(SOLUTIONS_KEY));
  }

  /** Returns whether a parsed link counts only because the page that made it judged reads differently. */
  keepsCredit({ challenge, student, build, moves }) {
    return this.core.keepsCredit(challenge, student, `${moves}`, build);
  }

  /** Returns whether a parsed link earns credit for the student that it names. */
  counts(solution) {
    return this.core.solves(solution.challenge, solution.student, `${solution.moves}`) || this.keepsCredit(solution);
  }

  add(solution) {
    const others = this.#saved.filter(({ challenge, student }) => challenge !== solution.challenge || !isSameStudent(student, solution.student));
    work.browser.setText(SOLUTIONS_KEY, [...others, solution].slice(-LINKS_KEPT_MAX).map(({ link }) => `#${link}`).join('\n'));
  }

  /** Returns the contents of challenges.txt. */
  get file() {
    return [...this.solved.values()].map(({ link }) => `#${link}\n`).join('');
  }

  /** Adds the solutions in a challenges.txt, and its student number if none is set. Returns why nothing was added, or an empty string. */
  load(text) {
    const valid = this.#parse(text).filter(solution => this.counts(solution));
    if (!valid.length) return challengeTexts.nothingLoaded;
    this.student ||= valid[0].student;
    const own = valid.filter(({ student }) => isSameStudent(student, this.student));
    own.forEach(solution => this.add(solution));
    return own.length ? '' : challengeTexts.othersFile(valid[0].student, this.student);
  }

  #parse(text) {
    return text.split('\n', LINKS_KEPT_MAX).flatMap(line => {
      try {
        return [parseSolutionLink(this.core, line.trim().replace(/^[^#]*#/, ''))];
      } catch (error) {
        if (error instanceof LinkError) return [];
        throw error;
      }
    });
  }
}
