/*
 * The store of a student's work. It caches nothing: each change starts from what is stored, so it keeps what other tabs have saved.
 * A value that cannot be stored stays in memory.
 */

/** The number of drafts of one kind. A further one replaces the one that was changed longest ago. */
const DRAFTS_MAX = 20;

/** One of the browser's two storage areas. */
class StorageArea {
  /** @type {Map<string, string>} */
  unsaved = new Map();

  /** @param {() => Storage} storage throws if the browser blocks storage */
  constructor(storage) {
    this.storage = storage;
  }

  /** @param {string} key */
  text(key) {
    try {
      return this.unsaved.get(key) ?? this.storage().getItem(key) ?? '';
    } catch {
      return '';
    }
  }

  /** @param {string} key @param {string} text */
  setText(key, text) {
    try {
      this.storage().setItem(key, text);
      this.unsaved.delete(key);
    } catch {
      this.unsaved.set(key, text);
    }
  }

  /** @param {string} key @returns {any} the stored JSON value, or undefined */
  value(key) {
    try {
      return JSON.parse(this.text(key));
    } catch {
      return undefined;
    }
  }

  /** @param {string} kind @returns {Record<string, any>} the items of a kind, by name */
  items(kind) {
    return { ...this.value(`balsa.${kind}`) };
  }

  /** @param {string} kind @param {string} name @param {unknown} item */
  setItem(kind, name, item) {
    const others = Object.entries(this.items(kind)).filter(([other]) => other !== name);
    this.setText(`balsa.${kind}`, JSON.stringify(Object.fromEntries([...others, [name, item]].slice(-DRAFTS_MAX))));
  }
}

export const work = {
  /** What all tabs share, and what outlasts them. */
  browser: new StorageArea(() => localStorage),
  /** What belongs to this tab, and outlasts a reload. */
  tab: new StorageArea(() => sessionStorage),

  /** Returns whether some work exists only in memory. */
  get isUnsaved() {
    return this.browser.unsaved.size > 0;
  },

  /**
   * Returns unfinished work by name. Two tabs may continue the same draft, so each keeps its own version.
   * @param {string} kind
   */
  drafts(kind) {
    return { ...this.browser.items(kind), ...this.tab.items(kind) };
  },

  /** @param {string} kind @param {string} name @param {unknown} draft */
  saveDraft(kind, name, draft) {
    this.browser.setItem(kind, name, draft);
    this.tab.setItem(kind, name, draft);
  },
};
