package dev.balsa.etcd.client;

import dev.balsa.etcd.admin.AddMemberRequest;
import dev.balsa.etcd.admin.EventsRequest;
import dev.balsa.etcd.admin.EventsResponse;
import dev.balsa.etcd.admin.ExplainRequest;
import dev.balsa.etcd.admin.Explanation;
import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.MemberStatusRequest;
import dev.balsa.etcd.admin.MembersRequest;
import dev.balsa.etcd.admin.Membership;
import dev.balsa.etcd.admin.MoveMemberRequest;
import dev.balsa.etcd.admin.PromoteMemberRequest;
import dev.balsa.etcd.admin.RemoveMemberRequest;
import dev.balsa.etcd.admin.ReplaceMemberRequest;
import dev.balsa.etcd.admin.TakeSnapshotRequest;
import dev.balsa.etcd.admin.TakeSnapshotResponse;
import dev.balsa.etcd.admin.TransferLeadershipRequest;
import dev.balsa.etcd.admin.TransferLeadershipResponse;
import dev.balsa.etcd.admin.UpgradeRequest;
import dev.balsa.etcd.admin.UpgradeResponse;

/** The methods of {@code balsa.Admin}. etcd rejects them as unimplemented. */
public final class AdminRpc {
  /** Returns the status of the member that responds. */
  public static final Rpc<MemberStatusRequest, MemberStatus> STATUS =
      Rpc.read("balsa.Admin/Status", MemberStatus.getDefaultInstance());

  /** Explains why that member does or does not make progress. */
  public static final Rpc<ExplainRequest, Explanation> EXPLAIN =
      Rpc.read("balsa.Admin/Explain", Explanation.getDefaultInstance());

  /** Returns that member's view of the membership. */
  public static final Rpc<MembersRequest, Membership> MEMBERS =
      Rpc.read("balsa.Admin/Members", Membership.getDefaultInstance());

  /** Adds a voter or learner, and waits until the change is complete. */
  public static final Rpc<AddMemberRequest, Membership> ADD_MEMBER =
      Rpc.write("balsa.Admin/AddMember", Membership.getDefaultInstance());

  /** Makes a learner a voter once it has caught up. */
  public static final Rpc<PromoteMemberRequest, Membership> PROMOTE_MEMBER =
      Rpc.write("balsa.Admin/PromoteMember", Membership.getDefaultInstance());

  /** Removes a member. */
  public static final Rpc<RemoveMemberRequest, Membership> REMOVE_MEMBER =
      Rpc.write("balsa.Admin/RemoveMember", Membership.getDefaultInstance());

  /** Replaces a voter with a new one in one change. */
  public static final Rpc<ReplaceMemberRequest, Membership> REPLACE_MEMBER =
      Rpc.write("balsa.Admin/ReplaceMember", Membership.getDefaultInstance());

  /** Changes a member's peer address. */
  public static final Rpc<MoveMemberRequest, Membership> MOVE_MEMBER =
      Rpc.write("balsa.Admin/MoveMember", Membership.getDefaultInstance());

  /** Transfers leadership. */
  public static final Rpc<TransferLeadershipRequest, TransferLeadershipResponse>
      TRANSFER_LEADERSHIP =
          Rpc.write(
              "balsa.Admin/TransferLeadership", TransferLeadershipResponse.getDefaultInstance());

  /** Raises the cluster level, and waits until the new level is in force. */
  public static final Rpc<UpgradeRequest, UpgradeResponse> UPGRADE =
      Rpc.write("balsa.Admin/Upgrade", UpgradeResponse.getDefaultInstance());

  /** Takes a snapshot. It is safe to resend, because a second snapshot does no harm. */
  public static final Rpc<TakeSnapshotRequest, TakeSnapshotResponse> TAKE_SNAPSHOT =
      Rpc.read("balsa.Admin/TakeSnapshot", TakeSnapshotResponse.getDefaultInstance());

  /** Streams the events of a member on the same machine. */
  public static final Rpc<EventsRequest, EventsResponse> EVENTS =
      Rpc.stream("balsa.Admin/Events", EventsResponse.getDefaultInstance());

  private AdminRpc() {}
}
