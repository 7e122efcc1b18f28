package dev.balsa.kv.history;

import dev.balsa.kv.requests.KeyRange;
import org.jspecify.annotations.Nullable;

/** Returns the changes of one cursor, and then those of another. */
final class ChainedCursor implements ChangeCursor {
  private ChangeCursor current;
  private @Nullable ChangeCursor following;

  ChainedCursor(ChangeCursor first, ChangeCursor second) {
    this.current = first;
    this.following = second;
  }

  @Override
  public @Nullable Change next() {
    Change change = current.next();
    if (change != null || following == null) {
      return change;
    }
    current = following;
    following = null;
    return current.next();
  }

  @Override
  public boolean skip(KeyRange keys) {
    return current.skip(keys);
  }
}
