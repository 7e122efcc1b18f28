package dev.balsa.server.cluster;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.admission.MemberAddresses;
import dev.balsa.server.error.ApiError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A membership change that a client has requested.
 *
 * @param id the member to add, remove, update or promote
 * @param urls the peer URLs of a new or moved member
 * @param replaced the voter that {@link Kind#REPLACE} removes; otherwise 0
 */
public record ClusterChange(Kind kind, long id, List<MemberUrl> urls, long replaced) {
  static final ApiError BAD_URLS =
      ApiError.of(ApiError.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid");
  static final ApiError NOT_FOUND = ApiError.of(ApiError.NOT_FOUND, "etcdserver: member not found");
  static final ApiError UNHEALTHY =
      ApiError.of(ApiError.UNAVAILABLE, "etcdserver: unhealthy cluster");
  static final ApiError URL_EXISTS = rejection("Peer URLs already exists");
  static final ApiError TOO_MANY_LEARNERS = rejection("too many learner members in cluster");
  static final ApiError NOT_LEARNER = rejection("can only promote a learner member");
  static final ApiError LEARNER_NOT_READY =
      rejection("can only promote a learner member which is in sync with leader");
  static final ApiError NOT_ENOUGH_STARTED =
      rejection("re-configuration failed due to not enough started members");

  /** The type of change. The constant names are part of the wire format. */
  public enum Kind {
    ADD_VOTER,
    ADD_LEARNER,
    REMOVE,
    UPDATE,
    PROMOTE,
    /** Not in etcd's API, and therefore never forwarded. */
    REPLACE
  }

  /** Creates a change of any kind except {@link Kind#REPLACE}. */
  public ClusterChange(Kind kind, long id, List<MemberUrl> urls) {
    this(kind, id, urls, 0);
  }

  private static ApiError rejection(String text) {
    return ApiError.of(ApiError.FAILED_PRECONDITION, "etcdserver: " + text);
  }

  boolean adds() {
    return kind == Kind.ADD_VOTER || kind == Kind.ADD_LEARNER;
  }

  /**
   * Returns the error with which etcd would reject this change, or null.
   *
   * @param published the members' attributes, which list their peer URLs
   */
  @Nullable ApiError check(Configuration now, List<MemberAttributes> published, int learnersMax) {
    if (!adds() && !now.isMember(id)) {
      return NOT_FOUND;
    }
    for (MemberUrl url : urls) {
      if (now.addresses().stream()
          .filter(each -> each.member() != id)
          .flatMap(each -> MemberAddresses.split(each.address()).stream())
          .anyMatch(each -> MemberUrl.isSameAddress(each, url.address()))) {
        return URL_EXISTS;
      }
      if (published.stream()
          .filter(each -> each.id() != id && now.isMember(each.id()))
          .flatMap(each -> each.peerUrls().stream())
          .anyMatch(each -> MemberUrl.isSameAddress(each, url.address()))) {
        return URL_EXISTS;
      }
    }
    return switch (kind) {
      case ADD_LEARNER -> now.learners().size() >= learnersMax ? TOO_MANY_LEARNERS : null;
      case PROMOTE -> now.learners().contains(id) ? null : NOT_LEARNER;
      case REMOVE -> now.voters().equals(List.of(id)) ? NOT_ENOUGH_STARTED : null;
      case ADD_VOTER, UPDATE, REPLACE -> null;
    };
  }

  MembershipTarget applyTo(MembershipTarget now) {
    if (kind == Kind.ADD_VOTER && now.voters().contains(id)) {
      throw new IllegalArgumentException(
          "member "
              + MemberId.text(id)
              + " is already a voter; if it has lost its data, start it with --rejoin, "
              + "and if its address has changed, use 'balsa member move'");
    }
    if (kind == Kind.PROMOTE && !now.learners().contains(id)) {
      throw new IllegalArgumentException("member " + id + " is not a learner");
    }
    return switch (kind) {
      case ADD_VOTER -> now.withVoter(id, MemberUrl.addressOf(urls));
      case ADD_LEARNER -> now.withLearner(id, MemberUrl.addressOf(urls));
      case REMOVE -> now.without(id);
      case UPDATE -> now.at(id, MemberUrl.addressOf(urls));
      case PROMOTE -> now.withVoter(id, "");
      case REPLACE -> now.replacing(replaced, id, MemberUrl.addressOf(urls));
    };
  }

  Bytes encode(long bootstrapId) {
    ByteWriter out =
        new ByteWriter(64).anyLong(bootstrapId).bytes(Bytes.utf8(kind.name())).anyLong(id);
    urls.forEach(url -> out.bytes(Bytes.utf8(url.toString())));
    return out.written();
  }

  /**
   * Decodes a change that another member has forwarded.
   *
   * @throws IllegalArgumentException if the change is malformed or belongs to another cluster
   */
  static ClusterChange decode(Bytes bytes, long bootstrapId) {
    ByteReader in = new ByteReader("a membership change", bytes);
    if (in.anyLong("bootstrap id") != bootstrapId) {
      throw in.malformed("it belongs to another cluster");
    }
    Kind kind = Kind.valueOf(in.bytes("kind").utf8());
    long id = in.anyLong("member");
    List<MemberUrl> urls = new ArrayList<>();
    while (in.remaining() > 0) {
      urls.add(MemberUrl.parse(in.bytes("URL").utf8()));
    }
    if (kind == Kind.REPLACE) {
      throw in.malformed("a replacement is never forwarded");
    }
    if (urls.isEmpty() && kind != Kind.REMOVE && kind != Kind.PROMOTE) {
      throw in.malformed("it has no URL");
    }
    return new ClusterChange(kind, id, urls);
  }
}
