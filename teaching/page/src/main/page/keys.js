/* Keyboard shortcuts. The view says which of them work. Single-letter shortcuts can be disabled, for users of voice control. */
import { byId, html } from './dom.js';
import { texts } from './texts.js';

const ARROWS = ['ArrowLeft', 'ArrowRight'];
/** The keys of each shortcut, in the order of the dialog. */
const SHORTCUT_KEYS = {
  play: [' '], start: ['ArrowRight'], step: ARROWS, move: ARROWS, event: ARROWS, select: [...'123456789'], inspect: ['i'], message: ['m'],
  timeout: ['t'], 'deliver-once': ['d'], crash: ['c'], power: ['c'], cut: ['x'], isolate: ['x'], ask: ['w'], 'client-write': ['w'],
  lead: ['l'], vote: ['v'], snapshot: ['s'], join: ['n'], help: ['?'],
};

const isTyping = target => target.matches('input:not([type=range], [type=checkbox]), textarea');

function drawShortcut([name, keys]) {
  const [first, ...others] = keys.map(key => html('kbd', {}, texts.keyNames[key] ?? key.toUpperCase()));
  return html('div', {}, html('dt', {}, first, others.length > 1 ? ' … ' : ' ', ...others.slice(-1)), html('dd', {}, texts.shortcuts[name]));
}

/** @param shortcutsOfView returns the handlers of the shortcuts that work now, by name */
export function listenToKeys(shortcutsOfView) {
  const available = () => {
    const handlers = { ...shortcutsOfView(), help };
    return Object.entries(SHORTCUT_KEYS).filter(([name]) => handlers[name]).map(([name, keys]) => [name, keys, handlers[name]]);
  };
  function help() {
    byId('keys').querySelector('dl').replaceChildren(...available().map(drawShortcut));
    byId('keys').showModal();
  }
  byId('help').addEventListener('click', help);
  /* Space presses a button only if the keyboard led to it. The page itself keeps the focus on Next, where Space must not skip a step. */
  let tabbedTo;
  addEventListener('keyup', ({ key, target }) => {
    if (key === 'Tab' || ARROWS.includes(key) && target.matches('#sources *, ol *')) tabbedTo = target;
    /* The press may replace the button, and Space must then work on its successor. */
    else if (key === ' ' && target === tabbedTo) setTimeout(() => { tabbedTo = document.activeElement; });
  });
  addEventListener('pointerdown', () => { tabbedTo = undefined; });
  addEventListener('keydown', event => {
    const { target } = event;
    const key = event.key.length === 1 ? event.key.toLowerCase() : event.key;
    if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog:modal') || isTyping(target)) return;
    if (key === ' ' ? target === tabbedTo && target.matches('button')
      : ARROWS.includes(key) ? target.matches('input[type=range]') : !byId('letters').checked) return;
    const [, , handler] = available().find(([, keys]) => keys.includes(key)) ?? [];
    if (handler && key === ' ') event.preventDefault();
    handler?.(key);
  });
}
