package dev.balsa.etcd.client;

import com.google.protobuf.Message;
import dev.balsa.etcd.lock.LockRequest;
import dev.balsa.etcd.lock.LockResponse;
import dev.balsa.etcd.lock.UnlockRequest;
import dev.balsa.etcd.lock.UnlockResponse;
import dev.balsa.etcd.rpc.AuthStatusRequest;
import dev.balsa.etcd.rpc.AuthStatusResponse;
import dev.balsa.etcd.rpc.AuthenticateRequest;
import dev.balsa.etcd.rpc.AuthenticateResponse;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.CompactionResponse;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import dev.balsa.etcd.rpc.DeleteRangeResponse;
import dev.balsa.etcd.rpc.HashKVRequest;
import dev.balsa.etcd.rpc.HashKVResponse;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.LeaseGrantResponse;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveResponse;
import dev.balsa.etcd.rpc.LeaseLeasesRequest;
import dev.balsa.etcd.rpc.LeaseLeasesResponse;
import dev.balsa.etcd.rpc.LeaseRevokeRequest;
import dev.balsa.etcd.rpc.LeaseRevokeResponse;
import dev.balsa.etcd.rpc.LeaseTimeToLiveRequest;
import dev.balsa.etcd.rpc.LeaseTimeToLiveResponse;
import dev.balsa.etcd.rpc.MemberAddRequest;
import dev.balsa.etcd.rpc.MemberAddResponse;
import dev.balsa.etcd.rpc.MemberListRequest;
import dev.balsa.etcd.rpc.MemberListResponse;
import dev.balsa.etcd.rpc.MemberPromoteRequest;
import dev.balsa.etcd.rpc.MemberPromoteResponse;
import dev.balsa.etcd.rpc.MemberRemoveRequest;
import dev.balsa.etcd.rpc.MemberRemoveResponse;
import dev.balsa.etcd.rpc.MoveLeaderRequest;
import dev.balsa.etcd.rpc.MoveLeaderResponse;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.RangeStreamResponse;
import dev.balsa.etcd.rpc.RequestOp;
import dev.balsa.etcd.rpc.SnapshotRequest;
import dev.balsa.etcd.rpc.SnapshotResponse;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.TxnResponse;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A gRPC method, and whether it is safe to resend. Use {@link #read}, {@link #write} or {@link
 * #stream} for a method that has no constant. Immutable.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public final class Rpc<Q extends Message, R extends Message> {
  /** Reads keys. */
  public static final Rpc<RangeRequest, RangeResponse> RANGE =
      read("etcdserverpb.KV/Range", RangeResponse.getDefaultInstance());

  /** Reads keys in chunks. */
  public static final Rpc<RangeRequest, RangeStreamResponse> RANGE_STREAM =
      stream("etcdserverpb.KV/RangeStream", RangeStreamResponse.getDefaultInstance());

  /** Writes a key. */
  public static final Rpc<PutRequest, PutResponse> PUT =
      write("etcdserverpb.KV/Put", PutResponse.getDefaultInstance());

  /** Deletes keys. */
  public static final Rpc<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE =
      write("etcdserverpb.KV/DeleteRange", DeleteRangeResponse.getDefaultInstance());

  /** Runs a transaction, which counts as a read if neither branch writes. */
  public static final Rpc<TxnRequest, TxnResponse> TXN =
      new Rpc<>(
          "etcdserverpb.KV/Txn", MethodType.UNARY, TxnResponse.getDefaultInstance(), Rpc::writes);

  /** Discards old revisions. */
  public static final Rpc<CompactionRequest, CompactionResponse> COMPACT =
      write("etcdserverpb.KV/Compact", CompactionResponse.getDefaultInstance());

  /** Watches keys. */
  public static final Rpc<WatchRequest, WatchResponse> WATCH =
      stream("etcdserverpb.Watch/Watch", WatchResponse.getDefaultInstance());

  /** Creates a lease. */
  public static final Rpc<LeaseGrantRequest, LeaseGrantResponse> LEASE_GRANT =
      write("etcdserverpb.Lease/LeaseGrant", LeaseGrantResponse.getDefaultInstance());

  /** Revokes a lease and deletes its keys. */
  public static final Rpc<LeaseRevokeRequest, LeaseRevokeResponse> LEASE_REVOKE =
      write("etcdserverpb.Lease/LeaseRevoke", LeaseRevokeResponse.getDefaultInstance());

  /** Renews leases. */
  public static final Rpc<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LEASE_KEEP_ALIVE =
      stream("etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance());

  /** Returns the remaining time of a lease. */
  public static final Rpc<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LEASE_TIME_TO_LIVE =
      read("etcdserverpb.Lease/LeaseTimeToLive", LeaseTimeToLiveResponse.getDefaultInstance());

  /** Lists the leases. */
  public static final Rpc<LeaseLeasesRequest, LeaseLeasesResponse> LEASE_LEASES =
      read("etcdserverpb.Lease/LeaseLeases", LeaseLeasesResponse.getDefaultInstance());

  /** Waits for a lock. */
  public static final Rpc<LockRequest, LockResponse> LOCK =
      write("v3lockpb.Lock/Lock", LockResponse.getDefaultInstance());

  /** Releases a lock. */
  public static final Rpc<UnlockRequest, UnlockResponse> UNLOCK =
      write("v3lockpb.Lock/Unlock", UnlockResponse.getDefaultInstance());

  /** Lists the members. */
  public static final Rpc<MemberListRequest, MemberListResponse> MEMBER_LIST =
      read("etcdserverpb.Cluster/MemberList", MemberListResponse.getDefaultInstance());

  /** Adds a member with a generated ID. */
  public static final Rpc<MemberAddRequest, MemberAddResponse> MEMBER_ADD =
      write("etcdserverpb.Cluster/MemberAdd", MemberAddResponse.getDefaultInstance());

  /** Removes a member. */
  public static final Rpc<MemberRemoveRequest, MemberRemoveResponse> MEMBER_REMOVE =
      write("etcdserverpb.Cluster/MemberRemove", MemberRemoveResponse.getDefaultInstance());

  /** Promotes a learner. */
  public static final Rpc<MemberPromoteRequest, MemberPromoteResponse> MEMBER_PROMOTE =
      write("etcdserverpb.Cluster/MemberPromote", MemberPromoteResponse.getDefaultInstance());

  /** Returns the status of a member. */
  public static final Rpc<StatusRequest, StatusResponse> STATUS =
      read("etcdserverpb.Maintenance/Status", StatusResponse.getDefaultInstance());

  /** Hashes the keys of a member. */
  public static final Rpc<HashKVRequest, HashKVResponse> HASH_KV =
      read("etcdserverpb.Maintenance/HashKV", HashKVResponse.getDefaultInstance());

  /** Downloads a snapshot in etcd's format. */
  public static final Rpc<SnapshotRequest, SnapshotResponse> SNAPSHOT =
      stream("etcdserverpb.Maintenance/Snapshot", SnapshotResponse.getDefaultInstance());

  /** Transfers leadership. */
  public static final Rpc<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER =
      write("etcdserverpb.Maintenance/MoveLeader", MoveLeaderResponse.getDefaultInstance());

  /** Logs in. It is safe to resend, because an unused token expires. */
  public static final Rpc<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
      read("etcdserverpb.Auth/Authenticate", AuthenticateResponse.getDefaultInstance());

  /** Returns whether authentication is enabled. */
  public static final Rpc<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS =
      read("etcdserverpb.Auth/AuthStatus", AuthStatusResponse.getDefaultInstance());

  private final MethodDescriptor<Q, R> descriptor;
  private final Predicate<Q> isWrite;
  private final int responseBytesMax;

  private Rpc(Rpc<Q, R> original, int responseBytesMax) {
    this.descriptor = original.descriptor;
    this.isWrite = original.isWrite;
    this.responseBytesMax = responseBytesMax;
  }

  @SuppressWarnings("unchecked") // A client only writes requests, which needs no prototype.
  private Rpc(String name, MethodType type, R response, Predicate<Q> isWrite) {
    var marshaller = new ProtobufMarshaller<>(response);
    this.descriptor =
        MethodDescriptor.newBuilder((MethodDescriptor.Marshaller<Q>) marshaller, marshaller)
            .setType(type)
            .setFullMethodName(name)
            .build();
    this.isWrite = isWrite;
    this.responseBytesMax = Integer.MAX_VALUE;
  }

  /**
   * Returns the same method with a limit on the encoded size of a response. A call with a larger
   * one fails with {@code RESOURCE_EXHAUSTED} before the response is received.
   */
  public Rpc<Q, R> withResponseBytesMax(int bytes) {
    return new Rpc<>(this, bytes);
  }

  int responseBytesMax() {
    return responseBytesMax;
  }

  /**
   * Describes a unary method that is always safe to resend.
   *
   * @param name the full name, such as {@code etcdserverpb.KV/Range}
   * @param response the default instance of the response type
   */
  public static <Q extends Message, R extends Message> Rpc<Q, R> read(String name, R response) {
    return new Rpc<>(name, MethodType.UNARY, response, request -> false);
  }

  /** Describes a unary method that has an effect. The parameters are those of {@link #read}. */
  public static <Q extends Message, R extends Message> Rpc<Q, R> write(String name, R response) {
    return new Rpc<>(name, MethodType.UNARY, response, request -> true);
  }

  /** Describes a streaming method. The parameters are those of {@link #read}. */
  public static <Q extends Message, R extends Message> Rpc<Q, R> stream(String name, R response) {
    return new Rpc<>(name, MethodType.BIDI_STREAMING, response, request -> false);
  }

  private static boolean writes(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .anyMatch(Rpc::isWriteOperation);
  }

  private static boolean isWriteOperation(RequestOp operation) {
    return operation.hasRequestTxn()
        ? writes(operation.getRequestTxn())
        : !operation.hasRequestRange();
  }

  MethodDescriptor<Q, R> descriptor() {
    return descriptor;
  }

  boolean isWrite(Q request) {
    return isWrite.test(request);
  }

  /** Returns the full name of the method. */
  @Override
  public String toString() {
    return descriptor.getFullMethodName();
  }
}
