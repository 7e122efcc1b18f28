/* Computes the cluster state at any time from the nearest checkpoint and the lines that follow it. */
import { foldRequests } from './clients.js';
import { fold, unknownCluster } from './model.js';

const LINES_BETWEEN_KEPT = 400;
/** Above this limit, every second checkpoint is discarded so that memory use stays bounded. */
const KEPT_MAX = 256;

export class States {
  /** @param lines the ordered lines of a source; the array may grow */
  constructor(lines, members) {
    this.lines = lines;
    this.place = 0;
    this.between = LINES_BETWEEN_KEPT;
    this.state = unknownCluster(members);
    this.kept = [{ place: 0, state: structuredClone(this.state) }];
  }

  /** Returns the state at the given time. The result is valid until the next call. */
  at(micros) {
    if (micros < this.state.micros) this.#goBack(micros);
    while (this.place < this.lines.length && this.lines[this.place].micros <= micros) {
      const line = this.lines[this.place++];
      fold(this.state, line);
      foldRequests(this.state, line);
      if (this.place >= this.kept.at(-1).place + this.between) this.#keep();
    }
    this.state.micros = micros;
    return this.state;
  }

  #keep() {
    this.kept.push({ place: this.place, state: structuredClone(this.state) });
    if (this.kept.length <= KEPT_MAX) return;
    this.kept = this.kept.filter((_, place) => place % 2 === 0);
    this.between *= 2;
  }

  #goBack(micros) {
    const nearest = this.kept.findLast(kept => kept.state.micros <= micros) ?? this.kept[0];
    this.place = nearest.place;
    this.state = structuredClone(nearest.state);
  }

  /** Discards approximately `count` of the oldest lines and returns the exact number. */
  forget(count) {
    const place = this.kept.findLastIndex(kept => kept.place <= count);
    const gone = this.kept[place].place;
    if (gone === 0 || gone > this.place) return 0;
    this.lines.splice(0, gone);
    this.place -= gone;
    this.kept = this.kept.slice(place).map(kept => ({ ...kept, place: kept.place - gone }));
    return gone;
  }
}
