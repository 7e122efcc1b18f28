/* Announces events to screen readers, one sentence at a time. During playback, only important events are announced. */

const BETWEEN_MILLIS = 1500;

export class Speaker {
  constructor(region) {
    this.region = region;
  }

  say(text, matters, playing) {
    if (playing && !matters && this.waiting) return;
    this.next = text;
    if (!playing) this.#speak();
    else this.waiting ??= setTimeout(() => this.#speak(), BETWEEN_MILLIS);
  }

  #speak() {
    clearTimeout(this.waiting);
    this.waiting = undefined;
    this.region.textContent = this.next;
  }
}
