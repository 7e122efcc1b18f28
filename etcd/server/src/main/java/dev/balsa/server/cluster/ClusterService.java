package dev.balsa.server.cluster;

import com.google.protobuf.Message;
import dev.balsa.core.Configuration;
import dev.balsa.etcd.rpc.Member;
import dev.balsa.etcd.rpc.MemberAddRequest;
import dev.balsa.etcd.rpc.MemberAddResponse;
import dev.balsa.etcd.rpc.MemberListRequest;
import dev.balsa.etcd.rpc.MemberListResponse;
import dev.balsa.etcd.rpc.MemberPromoteRequest;
import dev.balsa.etcd.rpc.MemberPromoteResponse;
import dev.balsa.etcd.rpc.MemberRemoveRequest;
import dev.balsa.etcd.rpc.MemberRemoveResponse;
import dev.balsa.etcd.rpc.MemberUpdateRequest;
import dev.balsa.etcd.rpc.MemberUpdateResponse;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.tcp.PeerCalls;
import dev.balsa.node.MembershipView;
import dev.balsa.server.cluster.ClusterChange.Kind;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.limits.LimitTracker;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.StoreAccess;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** etcd's Cluster service. Any member can serve all of its methods. Thread-safe. */
public final class ClusterService {
  /**
   * The minimum ID of a new member. IDs are random because they must never be reused and the log
   * does not retain removed members. The range is below that of replacements; see {@link
   * dev.balsa.log.directory.MemberId}.
   */
  private static final long NEW_ID_MIN = 1L << 44;

  private static final long NEW_ID_BOUND = 1L << 47;

  private final ServedMember member;
  private final StoreAccess store;
  private final LeaderChanges leader;
  private final ClusterChangeForwarder changes;

  /**
   * Creates the service and starts handling calls from other members.
   *
   * @param learnersMax the maximum number of learners, enforced while this member is the leader
   */
  public ClusterService(
      ServedMember member, StoreAccess store, int learnersMax, LimitTracker tracker) {
    this.member = member;
    this.store = store;
    this.leader = new LeaderChanges(member, store, learnersMax);
    this.changes = new ClusterChangeForwarder(member, leader, tracker);
  }

  /**
   * Makes a change without forwarding it and without etcd's restrictions. The future completes when
   * the change is complete, and fails as not done unless this member is the leader.
   */
  public CompletableFuture<MembershipView> changeAsLeader(ClusterChange change) {
    return leader.start(change);
  }

  /** Returns whether the members connect to each other with TLS. */
  public boolean peersUseTls() {
    return changes.isTls();
  }

  public void addTo(MethodTable methods) {
    methods.add("Cluster/MemberList", MemberListRequest.getDefaultInstance(), this::list);
    methods.add("Cluster/MemberAdd", MemberAddRequest.getDefaultInstance(), this::add);
    methods.add("Cluster/MemberRemove", MemberRemoveRequest.getDefaultInstance(), this::remove);
    methods.add("Cluster/MemberUpdate", MemberUpdateRequest.getDefaultInstance(), this::update);
    methods.add("Cluster/MemberPromote", MemberPromoteRequest.getDefaultInstance(), this::promote);
  }

  private void list(Call call, MemberListRequest request) {
    store.view(
        call,
        !request.getLinearizable(),
        view ->
            call.respond(
                MemberListResponse.newBuilder()
                    .setHeader(store.header(0))
                    .addAllMembers(members(member.node().status().members().configuration()))
                    .build()));
  }

  private void add(Call call, MemberAddRequest request) {
    long id = ThreadLocalRandom.current().nextLong(NEW_ID_MIN, NEW_ID_BOUND);
    Kind kind = request.getIsLearner() ? Kind.ADD_LEARNER : Kind.ADD_VOTER;
    change(
        call,
        new ClusterChange(kind, id, urls(request.getPeerURLsList())),
        after ->
            MemberAddResponse.newBuilder()
                .setHeader(store.header(0))
                .setMember(describe(after, id))
                .addAllMembers(members(after)));
  }

  private void remove(Call call, MemberRemoveRequest request) {
    change(
        call,
        new ClusterChange(Kind.REMOVE, member.ids().fromEtcd(request.getID()), List.of()),
        after ->
            MemberRemoveResponse.newBuilder()
                .setHeader(store.header(0))
                .addAllMembers(members(after)));
  }

  private void update(Call call, MemberUpdateRequest request) {
    change(
        call,
        new ClusterChange(
            Kind.UPDATE, member.ids().fromEtcd(request.getID()), urls(request.getPeerURLsList())),
        after ->
            MemberUpdateResponse.newBuilder()
                .setHeader(store.header(0))
                .addAllMembers(members(after)));
  }

  private void promote(Call call, MemberPromoteRequest request) {
    change(
        call,
        new ClusterChange(Kind.PROMOTE, member.ids().fromEtcd(request.getID()), List.of()),
        after ->
            MemberPromoteResponse.newBuilder()
                .setHeader(store.header(0))
                .addAllMembers(members(after)));
  }

  private static List<MemberUrl> urls(List<String> texts) {
    try {
      List<MemberUrl> urls = texts.stream().map(MemberUrl::parse).toList();
      if (MemberUrl.addressOf(urls).isEmpty()
          || urls.stream().anyMatch(url -> url.port() == 0)
          || urls.toString().length() > PeerCalls.REQUEST_BYTES_MAX / 2) {
        throw new ApiException(ClusterChange.BAD_URLS);
      }
      return urls;
    } catch (IllegalArgumentException malformed) {
      throw new ApiException(ClusterChange.BAD_URLS);
    }
  }

  private void change(
      Call call, ClusterChange change, Function<Configuration, Message.Builder> response) {
    if (!call.propose()) {
      return;
    }
    call.when(
        changes.submit(call.client().name(), change),
        outcome -> {
          switch (outcome) {
            case ChangeOutcome.Rejected(ApiError error) -> call.reject(error);
            case ChangeOutcome.Retry noLeader -> call.reject(ClusterChange.UNHEALTHY);
            case ChangeOutcome.Done(Configuration after) ->
                call.when(caughtUp(after), read -> call.respond(response.apply(after).build()));
          }
        });
  }

  /**
   * Waits until this member's member list shows the change. A failed read is ignored, since the
   * change is committed.
   */
  private CompletableFuture<Boolean> caughtUp(Configuration after) {
    return after.isMember(member.identity().memberId())
        ? member.node().read(() -> true).exceptionally(failure -> false)
        : CompletableFuture.completedFuture(false);
  }

  private List<Member> members(Configuration configuration) {
    return configuration.members().stream()
        .map(id -> describe(configuration, id))
        .sorted(Comparator.comparing(Member::getID, Long::compareUnsigned))
        .toList();
  }

  private Member describe(Configuration configuration, long id) {
    // Until a replacement votes, the list also has the voter that it replaces.
    boolean isLearner =
        configuration.learners().contains(id)
            || (MemberId.isSuccessor(id) && !configuration.votes(id));
    Member.Builder described =
        Member.newBuilder().setID(member.ids().toEtcd(id)).setIsLearner(isLearner);
    MemberAttributes attributes = member.store().view().members().get(id);
    if (attributes != null) {
      described.setName(attributes.name()).addAllClientURLs(attributes.clientUrls());
    }
    // The configuration determines the addresses; the attributes only add schemes and spellings.
    List<String> published = attributes == null ? List.of() : attributes.peerUrls();
    for (MemberUrl url : MemberUrl.allOf(changes.isTls(), configuration.address(id))) {
      List<String> same =
          published.stream().filter(each -> MemberUrl.isSameAddress(each, url.address())).toList();
      described.addAllPeerURLs(same.isEmpty() ? List.of(url.toString()) : same);
    }
    return described.build();
  }
}
