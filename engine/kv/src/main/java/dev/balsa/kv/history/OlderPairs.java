package dev.balsa.kv.history;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.Marking.Marks;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.TableCursor;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Returns the pairs of a {@link Marking} in the order of their addresses. Not thread-safe. */
final class OlderPairs implements Iterator<KeyValue> {
  /** The amount that is read between checks for cancellation. */
  private static final int STEP_BYTES = 1 << 20;

  private final Marking marking;
  private final BooleanSupplier isWanted;
  private final Queue<Marks> unselected = new ArrayDeque<>();
  private final Queue<Marks> selected = new ArrayDeque<>();
  private final Iterator<KeyValue> inMemory;

  /** The next entry of the first selected table, or null if none of it has been read. */
  private @Nullable TableCursor entry;

  private long returned;

  OlderPairs(Marking marking, BooleanSupplier isWanted) {
    this.marking = marking;
    this.isWanted = isWanted;
    runPass();
    marking.tables().stream().filter(marks -> marks.count > 0).forEach(unselected::add);
    marking
        .inMemory()
        .sort(Comparator.comparingLong(KeyValue::modRevision).thenComparingInt(KeyValue::sub));
    this.inMemory = marking.inMemory().iterator();
  }

  @Override
  public boolean hasNext() {
    return !selected.isEmpty() || !unselected.isEmpty() || inMemory.hasNext();
  }

  @Override
  public KeyValue next() {
    if (selected.isEmpty()) {
      if (unselected.isEmpty()) {
        return inMemory.next();
      }
      while (!unselected.isEmpty() && marking.trySelect(unselected.element())) {
        selected.add(unselected.remove());
      }
      runPass();
    }
    Marks marks = selected.element();
    TableCursor at = entry != null ? entry : marks.span.cursor(0, 0);
    for (; !at.isAtEnd(); at.next()) {
      Bytes address = at.key();
      if (marks.contains(ChangeCodec.revision(address), ChangeCodec.sub(address))) {
        KeyValue pair = Objects.requireNonNull(ChangeCodec.read(at).after());
        at.next();
        entry = at;
        if (++returned == marks.count) {
          selected.remove().dropAddresses();
          entry = null;
          returned = 0;
        }
        return pair;
      }
    }
    throw marks.span.table().corrupt("a needed change is missing");
  }

  private void runPass() {
    do {
      if (!isWanted.getAsBoolean()) {
        throw new CancellationException("the request was canceled or has already completed");
      }
    } while (marking.step(STEP_BYTES));
  }
}
