package dev.balsa.server.cluster;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.server.error.ApiError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of the members that a client of etcd's API has asked for, with etcd's rules for it.
 *
 * @param id the member that it concerns, also a new one
 * @param urls the peer URLs of a new or moved member; the others dial the first one
 */
record ClusterChange(Kind kind, long id, List<MemberUrl> urls) {
  static final ApiError BAD_URLS =
      ApiError.of(ApiError.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid");
  static final ApiError NOT_FOUND = ApiError.of(ApiError.NOT_FOUND, "etcdserver: member not found");
  static final ApiError UNHEALTHY =
      ApiError.of(ApiError.UNAVAILABLE, "etcdserver: unhealthy cluster");
  static final ApiError URL_EXISTS = refusal("Peer URLs already exists");
  static final ApiError TOO_MANY_LEARNERS = refusal("too many learner members in cluster");
  static final ApiError NOT_LEARNER = refusal("can only promote a learner member");
  static final ApiError LEARNER_NOT_READY =
      refusal("can only promote a learner member which is in sync with leader");
  static final ApiError NOT_ENOUGH_STARTED =
      refusal("re-configuration failed due to not enough started members");

  /** The names are part of the wire format. */
  enum Kind {
    ADD_VOTER,
    ADD_LEARNER,
    REMOVE,
    UPDATE,
    PROMOTE
  }

  private static ApiError refusal(String text) {
    return ApiError.of(ApiError.FAILED_PRECONDITION, "etcdserver: " + text);
  }

  boolean adds() {
    return kind == Kind.ADD_VOTER || kind == Kind.ADD_LEARNER;
  }

  /** Why this change does not fit a configuration, or null if it does. */
  @Nullable ApiError check(Configuration now, int learnersMax) {
    if (!adds() && !now.isMember(id)) {
      return NOT_FOUND;
    }
    for (MemberUrl url : urls) {
      if (now.addresses().stream()
          .anyMatch(each -> each.member() != id && each.address().equals(url.address()))) {
        return URL_EXISTS;
      }
    }
    return switch (kind) {
      case ADD_LEARNER -> now.learners().size() >= learnersMax ? TOO_MANY_LEARNERS : null;
      case PROMOTE -> now.learners().contains(id) ? null : NOT_LEARNER;
      case REMOVE -> now.voters().equals(List.of(id)) ? NOT_ENOUGH_STARTED : null;
      case ADD_VOTER, UPDATE -> null;
    };
  }

  MembershipTarget applyTo(MembershipTarget now) {
    return switch (kind) {
      case ADD_VOTER -> now.withVoter(id, urls.getFirst().address());
      case ADD_LEARNER -> now.withLearner(id, urls.getFirst().address());
      case REMOVE -> now.without(id);
      case UPDATE -> now.at(id, urls.getFirst().address());
      case PROMOTE -> now.withVoter(id, "");
    };
  }

  Bytes encode(long bootstrapId) {
    ByteWriter out =
        new ByteWriter(64).anyLong(bootstrapId).bytes(Bytes.utf8(kind.name())).anyLong(id);
    urls.forEach(url -> out.bytes(Bytes.utf8(url.toString())));
    return out.written();
  }

  /**
   * Reads a change that another member has passed on.
   *
   * @throws IllegalArgumentException if it is malformed or meant for another cluster
   */
  static ClusterChange decode(Bytes bytes, long bootstrapId) {
    ByteReader in = new ByteReader("a change of the members", bytes);
    if (in.anyLong("bootstrap id") != bootstrapId) {
      throw in.malformed("it is meant for another cluster");
    }
    Kind kind = Kind.valueOf(in.bytes("kind").utf8());
    long id = in.anyLong("member");
    List<MemberUrl> urls = new ArrayList<>();
    while (in.remaining() > 0) {
      urls.add(MemberUrl.parse(in.bytes("URL").utf8()));
    }
    return new ClusterChange(kind, id, urls);
  }
}
