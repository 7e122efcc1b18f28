package dev.balsa.kv.requests;

import java.util.List;

/**
 * Atomically executes one of two lists of operations, like etcd's {@code TxnRequest}. All
 * comparisons, including those of nested transactions, are evaluated against the state before the
 * first operation. Each operation sees the effects of the preceding ones.
 *
 * @param compare the conditions
 * @param success the operations to execute if all conditions hold
 * @param failure the operations to execute otherwise
 */
public record TxnRequest(List<Compare> compare, List<RequestOp> success, List<RequestOp> failure)
    implements RequestOp {
  /**
   * The maximum nesting depth, including the outermost transaction, which bounds the stack that a
   * request needs. It is the most that etcd's default of 128 operations allows: 128 levels with one
   * operation each, around an empty transaction.
   */
  public static final int DEPTH_MAX = 129;

  /** Copies the lists. */
  public TxnRequest {
    compare = List.copyOf(compare);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** Returns whether both branches contain only range requests. */
  public boolean isReadOnly() {
    return ops(RangeRequest.class);
  }

  /**
   * Returns whether this transaction consists of one or more reads, all of which are serializable.
   */
  public boolean isSerializable() {
    return isReadOnly()
        && !(success.isEmpty() && failure.isEmpty())
        && success.stream().allMatch(op -> ((RangeRequest) op).serializable())
        && failure.stream().allMatch(op -> ((RangeRequest) op).serializable());
  }

  private boolean ops(Class<? extends RequestOp> kind) {
    return success.stream().allMatch(kind::isInstance)
        && failure.stream().allMatch(kind::isInstance);
  }
}
