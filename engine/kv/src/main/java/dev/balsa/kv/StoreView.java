package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.kv.tree.ImmutableTreeMap;
import dev.balsa.kv.tree.Tree;
import dev.balsa.node.FrozenState;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The store as it was after one command. It never changes, and holding it only costs the memory of
 * the pairs that were replaced since. Safe for use by many threads.
 */
public final class StoreView implements FrozenState {
  /** A store before its first command; etcd's revisions start at 1. */
  static final StoreView EMPTY =
      new StoreView(Tree.EMPTY, 1, 0, 0, 0, History.EMPTY, ControlState.EMPTY);

  private final Tree tree;
  private final long revision;
  private final long appliedIndex;
  private final long pairBytes;
  private final long hash;
  private final History history;
  private final ControlState control;

  StoreView(
      Tree tree,
      long revision,
      long appliedIndex,
      long pairBytes,
      long hash,
      History history,
      ControlState control) {
    this.tree = tree;
    this.revision = revision;
    this.appliedIndex = appliedIndex;
    this.pairBytes = pairBytes;
    this.hash = hash;
    this.history = history;
    this.control = control;
  }

  /** The same store after a later command that changed nothing. */
  StoreView unchangedAt(long index) {
    return new StoreView(tree, revision, index, pairBytes, hash, history, control);
  }

  StoreView withControl(ControlState changed) {
    return new StoreView(tree, revision, appliedIndex, pairBytes, hash, history, changed);
  }

  /** The revision of the latest write, 1 before the first one. */
  public long revision() {
    return revision;
  }

  /** Index of the latest command applied, 0 before the first one. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** The memory of the whole state, in bytes: {@link #liveBytes} and the history. */
  public long sizeBytes() {
    return liveBytes() + history.sizeBytes();
  }

  /**
   * The memory that no compaction frees, in bytes: the sum of {@link KeyValue#heapBytes()}, and the
   * leases.
   */
  public long liveBytes() {
    return pairBytes + control.sizeBytes();
  }

  /**
   * Returns the cluster's quota in bytes: the smallest one that a member has recorded, or {@link
   * QuotaRequest#NONE}.
   */
  public long quotaBytes() {
    return control.quotaBytes();
  }

  /** Returns the recorded quota of a member number in bytes, or {@link QuotaRequest#NONE}. */
  public long quotaBytes(long member) {
    return control.quotaBytes(member);
  }

  /** Returns the numbers of the members that have recorded a quota, in order. */
  public List<Long> quotaMembers() {
    return control.quotas().keys();
  }

  /** Returns the quota in bytes for a write through a member with the given limits. */
  public long quotaBytes(StoreLimits limits) {
    return Math.min(limits.storeBytesMax(), quotaBytes());
  }

  /** The changes from {@link #compactRevision} up to {@link #revision}. */
  public History history() {
    return history;
  }

  /** The oldest revision that can be read and watched; 0 before the first compaction. */
  public long compactRevision() {
    return history.compactRevision();
  }

  /**
   * The time that ticks have counted. It never runs faster than real time, and stands still without
   * a leader.
   */
  public long logTimeMillis() {
    return control.logTimeMillis();
  }

  /** The leases that have not ended. */
  public Leases leases() {
    return control.leases();
  }

  /** Users, roles and tokens. Reads of a view check no permission; {@link Access} does. */
  public AuthState auth() {
    return control.auth();
  }

  /** Returns whether log time must advance, because something in the store can expire. */
  public boolean needsTicks() {
    return control().needsTicks();
  }

  /** The raised alarms, the oldest first. */
  public List<Alarm> alarms() {
    return control.alarms();
  }

  /** The attributes that members have published, by their ids. */
  public ImmutableTreeMap<Long, MemberAttributes> members() {
    return control.members();
  }

  /** The present pair of a key, or null if the key is absent. */
  public @Nullable KeyValue get(Bytes key) {
    return tree.find(key);
  }

  /** Visits the present pairs of a range in order, until the visitor returns false. */
  public void scan(KeyRange keys, Predicate<KeyValue> visitor) {
    tree.scan(keys, visitor);
  }

  /**
   * The pairs as they were at a revision. Takes about as long as a put for each key that was
   * written since.
   *
   * @param oldRevision 0 or less for the current one
   * @throws KvException if the revision is compacted or has not come
   */
  public RevisionView at(long oldRevision) {
    long wanted = oldRevision > 0 ? oldRevision : revision;
    OldRevisions.check(this, wanted);
    return new RevisionView(
        OldRevisions.undo(
            tree, history.from(wanted + 1), wanted, KeyRange.ALL, RequestBudget.unlimited()),
        wanted);
  }

  /** The number of keys. */
  public long keyCount() {
    return tree.size();
  }

  /**
   * A hash of the whole state but the applied index. Equal content has equal hashes on every member
   * and in every version of this format.
   */
  public long stateHash() {
    return ContentHash.mixed(hash + revision + history.hash() + control.hash());
  }

  /**
   * Reads, however much that is.
   *
   * @throws KvException if the request is wrong or its revision is not kept
   */
  public RangeResponse range(RangeRequest request) {
    return range(request, RequestBudget.unlimited());
  }

  /**
   * Reads within a budget.
   *
   * @throws KvException if the request is wrong, its revision is not kept, or the budget does not
   *     suffice
   * @throws CancellationException if the budget says that the answer is not wanted any more
   */
  public RangeResponse range(RangeRequest request, RequestBudget budget) {
    return new Changes(this, budget).run(request).as(RangeResponse.class);
  }

  /**
   * Does a transaction that cannot change anything, within a budget.
   *
   * @throws KvException as {@link #range(RangeRequest, RequestBudget)} does
   * @throws CancellationException as {@link #range(RangeRequest, RequestBudget)} does
   * @throws IllegalArgumentException if the transaction could change something
   */
  public TxnResponse txn(TxnRequest request, RequestBudget budget) {
    if (!request.isReadOnly()) {
      throw new IllegalArgumentException("a transaction that writes must be proposed: " + request);
    }
    return new Changes(this, budget).run(request).as(TxnResponse.class);
  }

  /**
   * The answer to a request, and the store after it. This view, and the store that it is of, stay
   * as they are: so a program can try writes before it proposes them.
   */
  public Trial attempt(Request request) {
    Changes changes = new Changes(this, RequestBudget.unlimited());
    Response response = changes.run(request);
    return new Trial(
        response, response instanceof ErrorResponse ? this : changes.published(appliedIndex));
  }

  /**
   * A request that was tried.
   *
   * @param response its answer
   * @param after the store after it; unchanged if the request was refused
   */
  public record Trial(Response response, StoreView after) {}

  /**
   * How many keys a request could read. A read of many keys should not run on a thread that others
   * wait for.
   */
  public long count(Bytes key, Bytes rangeEnd) {
    return tree.count(KeyRange.of(key, rangeEnd));
  }

  /**
   * Writes the whole state, for {@link Store#restore}. Takes as much memory as the largest pair and
   * a buffer, and blocks no other thread.
   */
  @Override
  public void writeTo(OutputStream out) throws IOException {
    Snapshot.write(this, out);
  }

  Tree tree() {
    return tree;
  }

  long hash() {
    return hash;
  }

  long pairBytes() {
    return pairBytes;
  }

  ControlState control() {
    return control;
  }
}
