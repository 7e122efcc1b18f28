/* Controls for the selected node. They are relabeled instead of rebuilt, which preserves partially typed input. */
import { byId } from './dom.js';
import { isCut, membersOf } from './model.js';
import { between } from './scenario.js';
import { liveTexts } from './live/texts-live.js';
import { texts } from './texts.js';

export class NodeControls {
  /** @param acts called with the actions to perform */
  constructor(acts) {
    this.acts = acts;
    byId('write').addEventListener('submit', event => {
      event.preventDefault();
      this.write();
    });
    byId('crash').addEventListener('click', () => this.crash());
    byId('cut').addEventListener('click', () => this.cut());
    byId('stop').addEventListener('click', () => this.acts({ what: 'interrupt', one: this.member.id }));
    byId('freeze').addEventListener('click', () =>
      this.acts({ what: this.member.paused ? 'resume' : 'pause', one: this.member.id }));
  }

  /** Sets the key that the form writes. */
  writeTo(variable) {
    this.variable = variable;
    byId('write').querySelector('label').textContent = `${variable} =`;
  }

  draw(state, chosen) {
    const member = state.members[chosen];
    const others = membersOf(state).map(other => other.id).filter(id => id !== chosen);
    const isCutOff = others.some(other => isCut(state, chosen, other));
    Object.assign(this, { member, others, isCutOff, areManyCut: Object.keys(state.cuts).length > 2 * others.length });
    byId('ask').textContent = texts.ask(chosen);
    byId('crash').firstElementChild.textContent = member.running ? texts.crash(chosen) : texts.start(chosen);
    byId('cut').firstElementChild.textContent =
      !isCutOff ? texts.cutOff(chosen) : this.areManyCut ? texts.mendAll : texts.reconnect(chosen);
    this.#drawReal();
  }

  /** Real processes can also be stopped gracefully or paused. */
  #drawReal() {
    const { id, running, paused } = this.member;
    byId('stop').textContent = liveTexts.interrupt(id);
    byId('freeze').textContent = paused ? liveTexts.resume(id) : liveTexts.pause(id);
    byId('stop').disabled = !running;
    byId('freeze').disabled = !running;
  }

  write() {
    const value = byId('value').value.trim();
    if (value) this.acts({ what: 'propose', one: this.member.id, text: JSON.stringify({ [this.variable]: value }) });
  }

  crash() {
    this.acts({ what: this.member.running ? 'kill' : 'start', one: this.member.id });
  }

  cut() {
    if (this.isCutOff && this.areManyCut) this.acts({ what: 'heal' });
    else this.acts(...between(this.isCutOff ? 'mend' : 'cut', [this.member.id], this.others));
  }
}
