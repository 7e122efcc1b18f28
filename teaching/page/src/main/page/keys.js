/* Keyboard shortcuts. Single-letter shortcuts can be disabled, for users of voice control. */
import { byId } from './dom.js';

const isTyping = target => target.matches('input:not([type=range], [type=checkbox]), textarea');

export function listenToKeys({ togglePlay, step, choose, crash, cut, write, changes, inspectNode, inspectMessage, intercepts, mayAct }) {
  const help = byId('keys');
  byId('help').addEventListener('click', () => help.showModal());
  const act = does => { if (mayAct()) does(); };
  const letters = {
    i: inspectNode, m: inspectMessage,
    c: () => act(crash), x: () => act(cut), w: () => act(write), l: () => act(() => changes.lead()),
    v: () => act(() => changes.vote()), s: () => act(() => changes.snapshot()), n: () => act(() => changes.join()), '?': () => help.showModal(),
  };
  addEventListener('keydown', event => {
    const { key, target } = event;
    if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog:modal') || isTyping(target)) return;
    const isSlider = target.matches('input[type=range]');
    if (key === ' ' && !target.matches('button, input')) {
      event.preventDefault();
      togglePlay();
    } else if (key === 'ArrowLeft' && !isSlider) step(-1);
    else if (key === 'ArrowRight' && !isSlider) step(1);
    else if (byId('letters').checked) {
      if (/^[1-9]$/.test(key)) choose(Number(key));
      else if (!intercepts(key.toLowerCase())) letters[key.toLowerCase()]?.();
    }
  });
}
