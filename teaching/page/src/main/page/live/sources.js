/* Switches between the event sources: simulated, live and recorded. */
import { byId, html, arrowKeyHandler } from '../dom.js';
import { headOf, LIMITS, RecordingError, recordingOf } from './recording.js';
import { Replay } from '../replay/replay.js';
import { LiveTape, Tape } from './tape.js';
import { liveTexts } from './texts-live.js';

/**
 * The URL fragment of a page served by Balsa contains a key. The server rejects event and action requests without it.
 */
const ADDRESS_WITH_KEY = /^key=([\w-]{20,64})$/;
/** Forms and cross-origin pages cannot send this header. */
const KEY_HEADER = 'X-Balsa-Key';
/** Indicates whether the source is a recording, a cluster that accepts faults, or a read-only cluster. */
const SOURCE_HEADER = 'X-Balsa-Source';

/** The placeholder that is shown until a source is available. */
const NOTHING = Object.assign(new Tape({ files: true, members: [1, 2, 3].map(id => ({ id, address: `127.0.0.1:${7999 + id}` })) }), { isEmpty: true });

async function* linesOf(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const lines = (rest + part.value).split('\n');
    rest = lines.pop();
    if (lines.length) yield lines;
  }
}

export class Sources {
  /**
   * @param shows called with the tape to show, or with undefined for the simulation
   * @param onError called with an error message
   */
  constructor({ shows, onError }) {
    Object.assign(this, { shows, onError, tapes: { live: NOTHING, recorded: NOTHING } });
    this.buttons = Object.entries(liveTexts.sources).map(([name, text]) => html('button', {
      'data-source': name, onclick: () => this.choose(name),
    }, text));
    byId('sources').append(...this.buttons);
    byId('sources').addEventListener('keydown', arrowKeyHandler(this.buttons));
    addEventListener('dragover', event => event.preventDefault());
    addEventListener('drop', event => {
      event.preventDefault();
      const [file] = event.dataTransfer.files;
      if (file) this.openFile(file);
    });
  }

  choose(name) {
    this.name = name;
    document.documentElement.dataset.source = name;
    for (const button of this.buttons) {
      button.setAttribute('aria-pressed', button.dataset.source === name);
      button.tabIndex = button.dataset.source === name ? 0 : -1;
    }
    byId('motto').textContent = liveTexts.mottos[name];
    this.shows(this.tapes[name]);
  }

  /** Connects to the server if the fragment contains a key, and returns whether it does. */
  open(address) {
    const [, key] = ADDRESS_WITH_KEY.exec(address) ?? [];
    if (!key) return false;
    if (key !== this.key) {
      this.key = key;
      this.#listen();
    }
    return true;
  }

  async #listen() {
    try {
      const response = await fetch('events', { headers: { [KEY_HEADER]: this.key } });
      if (!response.ok) throw new RecordingError(await response.text());
      if (response.headers.get(SOURCE_HEADER) === 'recorded') this.openText(await response.text());
      else await this.#follow(response);
    } catch (error) {
      this.onError(error instanceof RecordingError ? error.message : liveTexts.ended);
      if (!this.name) this.choose('live');
    }
  }

  async #follow(response) {
    const isReadOnly = response.headers.get(SOURCE_HEADER) === 'watched';
    document.documentElement.classList.toggle('watched', isReadOnly);
    let tape;
    try {
      for await (const lines of linesOf(response)) {
        const isFirst = !tape;
        tape ??= Object.assign(new LiveTape(headOf(lines.shift())), { isReadOnly });
        tape.append(lines, performance.now());
        if (isFirst) {
          this.tapes.live = tape;
          this.choose('live');
        }
      }
    } finally {
      tape?.finish();
    }
    this.onError(liveTexts.ended);
  }

  /** Sends actions to the server, which applies them to real nodes. */
  async act(actions) {
    const response = await fetch('act', { method: 'POST', headers: { [KEY_HEADER]: this.key }, body: JSON.stringify(actions) });
    this.onError(response.ok ? '' : await response.text());
  }

  /** Opens a file that the visitor selected. */
  async openFile(file) {
    if (file.size > LIMITS.bytes) this.onError(liveTexts.badRecording.tooLarge(LIMITS.bytes));
    else this.openText(await file.text());
  }

  /** Shows a recording, or reports why it is invalid. */
  openText(text) {
    try {
      const { head, lines } = recordingOf(text);
      this.tapes.recorded = head.replay ? new Replay(head, lines) : new Tape(head, lines);
      this.onError('');
      this.choose('recorded');
    } catch (error) {
      if (!(error instanceof RecordingError)) throw error;
      this.onError(error.message);
      if (!this.name) this.choose('recorded');
    }
  }
}
