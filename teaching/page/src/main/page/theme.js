/* The theme follows the system setting unless the button overrides it. The override is saved. */
import { byId } from './dom.js';
import { work } from './work.js';

const THEME_KEY = 'balsa-theme';
const systemIsDark = matchMedia('(prefers-color-scheme: dark)');

export function listenToTheme(changed) {
  const root = document.documentElement;
  const chosen = work.browser.text(THEME_KEY);
  if (chosen === 'light' || chosen === 'dark') root.dataset.theme = chosen;
  byId('theme').addEventListener('click', () => {
    const isDark = (root.dataset.theme ?? (systemIsDark.matches ? 'dark' : 'light')) === 'dark';
    root.dataset.theme = isDark ? 'light' : 'dark';
    work.browser.setText(THEME_KEY, root.dataset.theme);
    changed();
  });
  systemIsDark.addEventListener('change', changed);
}
