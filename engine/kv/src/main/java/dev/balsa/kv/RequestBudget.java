package dev.balsa.kv;

import dev.balsa.kv.codec.Command;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * The keys that one request may still visit, and the bytes that its answer may still have. Both are
 * counted while the work goes on, so a request that asks for too much is refused before it has
 * taken the time or the memory. Each request has its own; one thread uses it.
 */
public final class RequestBudget {
  /** Visited keys between two checks whether the client still waits. */
  static final int KEYS_PER_QUESTION = 1024;

  /** A value that is compared counts as one more key for each part of this many bytes. */
  static final int COMPARED_BYTES_PER_KEY = 1024;

  private final long visitedKeysMax;
  private final long answerBytesMax;
  private final BooleanSupplier isOver;
  private long visitedKeys;
  private long answerBytes;
  private long nextQuestion = KEYS_PER_QUESTION;

  /**
   * A budget of which nothing has been used.
   *
   * @param visitedKeysMax as {@link StoreLimits#visitedKeysMax()}
   * @param answerBytesMax as {@link StoreLimits#answerBytesMax()}
   * @param isOver whether the request was answered or given up meanwhile; asked once for every
   *     1,024 keys. The work then ends with a {@link CancellationException}
   */
  public RequestBudget(long visitedKeysMax, long answerBytesMax, BooleanSupplier isOver) {
    this.visitedKeysMax = visitedKeysMax;
    this.answerBytesMax = answerBytesMax;
    this.isOver = isOver;
  }

  /** The budget of a command, the same on every member that applies it. */
  static RequestBudget of(Command command) {
    long answerBytesMax = Math.min(command.answerBytesMax(), StoreLimits.ANSWER_BYTES_MOST);
    return new RequestBudget(command.visitedKeysMax(), answerBytesMax, () -> false);
  }

  /** A budget without end. */
  public static RequestBudget unlimited() {
    return new RequestBudget(Long.MAX_VALUE, Long.MAX_VALUE, () -> false);
  }

  /**
   * A key is looked at.
   *
   * @throws KvException if those were too many
   * @throws CancellationException if the request was cancelled
   */
  void visit() {
    visit(1);
  }

  /** A pair is looked at, and its value compared with another one. */
  void visitAndCompareValue(KeyValue pair) {
    visit(1 + pair.valueLength() / COMPARED_BYTES_PER_KEY);
  }

  void visit(int keys) {
    visitedKeys += keys;
    if (visitedKeys > visitedKeysMax) {
      throw new KvException(KvError.TOO_MANY_KEYS);
    }
    if (visitedKeys >= nextQuestion) {
      nextQuestion = visitedKeys + KEYS_PER_QUESTION;
      if (isOver.getAsBoolean()) {
        throw new CancellationException("the request is over, and its answer not wanted any more");
      }
    }
  }

  /**
   * A pair becomes part of the answer.
   *
   * @throws KvException if the answer is too large with it
   */
  void answer(KeyValue pair) {
    answerBytes += pair.sizeBytes();
    checkAnswer(answerBytes);
  }

  /**
   * The answer will have this many more pairs, which are not known yet.
   *
   * @throws KvException if the answer is too large even if they are the shortest
   */
  void expectAnswers(int pairs) {
    checkAnswer(answerBytes + (long) pairs * KeyValue.OVERHEAD_BYTES);
  }

  private void checkAnswer(long bytes) {
    if (bytes > answerBytesMax) {
      throw new KvException(KvError.ANSWER_TOO_LARGE);
    }
  }
}
