/* A student's solutions, and the links that carry them. `balsa lab grade` reads the same links. */
import { MOVES_MAX } from './attempt.js';
import { LinkError } from '../link.js';
import { recall, remember } from '../memory.js';
import { challengeTexts } from './texts-challenges.js';

export const CHALLENGE_IDS = Object.keys(challengeTexts.challenges);
export const STUDENT_NUMBER = /^[\w./-]{0,40}$/;
const SOLUTION_LINK = /^break-raft\/([a-z-]+)\?student=([\w./-]{0,40})&start=(\d{1,7})&core=[0-9a-f]{8}&moves=(.*)$/;
const STUDENT_KEY = 'balsa.student';
const SOLUTIONS_KEY = 'balsa.challenges';
const LINKS_KEPT_MAX = 100;
const LINK_CHARACTERS_MAX = 200 + 12 * MOVES_MAX;

/** Student numbers are compared without regard to case, as in grading. */
export const keyOf = (challenge, student) => `${student.toUpperCase()} ${challenge}`;

export const solutionLinkOf = (core, challenge, student, moves) =>
  `break-raft/${challenge}?student=${student}&start=${core.startId(challenge, student)}&core=${core.BUILD}&moves=${moves}`;

/**
 * Parses an untrusted link, without its `#`.
 *
 * @throws LinkError if it is malformed
 */
export function parseSolutionLink(core, link) {
  const [, challenge, student, start, moves] = link.length <= LINK_CHARACTERS_MAX && SOLUTION_LINK.exec(link) || [];
  const fault = challenge ? core.checkMoves(challenge, moves) : challengeTexts.incomplete;
  if (fault) throw new LinkError(challengeTexts.badLink(fault));
  if (Number(start) !== core.startId(challenge, student)) throw new LinkError(challengeTexts.badLink(challengeTexts.otherStart));
  return { link, challenge, student, moves: moves.split(',').filter(move => move) };
}

export class Solutions {
  #links = new Map();

  constructor(core) {
    this.core = core;
    const student = recall(STUDENT_KEY) ?? '';
    this.student = STUDENT_NUMBER.test(student) ? student : '';
    /* These are not replayed, so each keeps the version of the core that it was made with. */
    for (const each of this.#parse(recall(SOLUTIONS_KEY) ?? '')) this.#links.set(keyOf(each.challenge, each.student), each.link);
  }

  setStudent(student) {
    this.student = student;
    remember(STUDENT_KEY, student);
  }

  /** Returns the current student's link for a challenge, or undefined. */
  linkOf(challenge) {
    return this.#links.get(keyOf(challenge, this.student));
  }

  get solved() {
    return CHALLENGE_IDS.filter(challenge => this.linkOf(challenge));
  }

  /** Keeps the moves if they solve the challenge, and returns whether they do. */
  offer(challenge, student, moves) {
    if (!this.core.solves(challenge, student, `${moves}`)) return false;
    this.#links.set(keyOf(challenge, student), solutionLinkOf(this.core, challenge, student, moves));
    remember(SOLUTIONS_KEY, [...this.#links.values()].slice(-LINKS_KEPT_MAX).map(link => `#${link}`).join('\n'));
    return true;
  }

  /** Returns the contents of challenges.txt. */
  get file() {
    return this.solved.map(challenge => `#${this.linkOf(challenge)}\n`).join('');
  }

  /** Replays the links of a challenges.txt, and returns how many of them are solutions. */
  load(text) {
    const valid = this.#parse(text).filter(({ challenge, student, moves }) => this.offer(challenge, student, moves));
    if (valid.length) this.setStudent(valid[0].student);
    return valid.length;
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
