/* What the browser remembers for the next visit. It may forbid that, for example in a private window. */

export function recall(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

export function remember(key, text) {
  try {
    localStorage.setItem(key, text);
  } catch {
    /* Not remembered then. */
  }
}
