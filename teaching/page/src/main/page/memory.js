/* Persists values between visits. Storage may be unavailable, for example in a private window. */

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
    /* Storage is unavailable, so the value is not saved. */
  }
}
