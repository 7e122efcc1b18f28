package dev.balsa.spring.boot;

import dev.balsa.BalsaMember;
import dev.balsa.MemberStatus;
import dev.balsa.exception.RejectedException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/** Lists the members, and adds and removes them if the endpoint's access is unrestricted. */
@Endpoint(id = "balsa", defaultAccess = Access.READ_ONLY)
final class MembersEndpoint {
  record Cluster(String name, long self, @Nullable Long leader, long term, List<Peer> members)
      implements OperationResponseBody {}

  record Peer(long id, String address, boolean voter) {}

  private final BalsaMember member;

  MembersEndpoint(BalsaMember member) {
    this.member = member;
  }

  @ReadOperation
  Cluster cluster() {
    MemberStatus status = member.status();
    return new Cluster(
        member.clusterName(),
        status.id(),
        status.leader().isPresent() ? status.leader().getAsLong() : null,
        status.term(),
        member.members().stream()
            .map(each -> new Peer(each.id(), each.address(), status.voters().contains(each.id())))
            .toList());
  }

  @WriteOperation
  void add(@Selector long id, String address) {
    change(() -> member.addVoter(id, address));
  }

  @DeleteOperation
  void remove(@Selector long id) {
    change(() -> member.removeMember(id));
  }

  /** Reports an invalid change as HTTP status 400 instead of 500. */
  private static void change(Runnable change) {
    try {
      change.run();
    } catch (IllegalArgumentException | RejectedException failure) {
      if (failure instanceof RejectedException rejected
          && rejected.reason() != RejectedException.Reason.FAILED_PRECONDITION) {
        throw rejected;
      }
      String reason = String.valueOf(failure.getMessage());
      throw new InvalidEndpointRequestException(reason, reason, failure);
    }
  }
}
