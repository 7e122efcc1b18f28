package dev.balsa.core;

import dev.balsa.core.Configuration.Address;
import java.util.List;

/** Formats configurations for {@link Trace}, omitting empty lists. */
final class TraceMembers {
  private TraceMembers() {}

  static String line(Configuration configuration) {
    return "voters="
        + configuration.voters()
        + list(" outgoing=", configuration.outgoing())
        + list(" learners=", configuration.learners())
        + list(" next=", configuration.next())
        + addresses(configuration.addresses())
        + (configuration.level() == ClusterLevel.FIRST ? "" : " level=" + configuration.level());
  }

  static String line(MembershipTarget change) {
    return "voters="
        + change.voters()
        + list(" learners=", change.learners())
        + addresses(change.addresses());
  }

  private static String list(String name, List<Long> members) {
    return members.isEmpty() ? "" : name + members;
  }

  private static String addresses(List<Address> addresses) {
    StringBuilder text = new StringBuilder();
    for (Address each : addresses) {
      text.append(text.isEmpty() ? " addresses=[" : ", ");
      text.append(each.member()).append('@').append(each.address());
    }
    return text.isEmpty() ? "" : text.append(']').toString();
  }
}
