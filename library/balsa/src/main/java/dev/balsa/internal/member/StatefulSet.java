package dev.balsa.internal.member;

import dev.balsa.Member;
import dev.balsa.core.Check;
import dev.balsa.core.Configuration;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives a member's configuration from the name of its Kubernetes pod. */
record StatefulSet(String serviceDomain, int port, int initialMembers) {
  private static final Pattern POD = Pattern.compile("([^.]+)-(0|[1-9][0-9]{0,3})(?:\\..*)?");

  StatefulSet {
    if (!serviceDomain.matches("[A-Za-z0-9][A-Za-z0-9.-]*")) {
      throw new IllegalArgumentException(
          "\"%s\" is not a service domain, such as orders.default.svc.cluster.local"
              .formatted(serviceDomain));
    }
    Check.range("port", port, 1, 65_535);
    Check.range("initialMembers", initialMembers, 1, Configuration.VOTERS_MAX);
  }

  /** Returns the host name. Container runtimes export it, which avoids a DNS lookup. */
  static String hostName() {
    String exported = System.getenv("HOSTNAME");
    try {
      return exported != null ? exported : InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      throw new IllegalStateException("cannot find the host name; set HOSTNAME to the pod name", e);
    }
  }

  EmbeddedMember start(MemberConfig base, String hostName) {
    Matcher pod = POD.matcher(hostName);
    if (!pod.matches()) {
      throw new IllegalStateException(
          "the host name \"%s\" is not that of a StatefulSet pod, such as orders-0"
              .formatted(hostName));
    }
    long id = Long.parseLong(pod.group(2)) + 1;
    List<Member> members = new ArrayList<>();
    for (long each = 1; each <= Math.max(id, initialMembers); each++) {
      members.add(new Member(each, pod.group(1) + "-" + (each - 1) + "." + serviceDomain, port));
    }
    MemberConfig config = base.members(members).rejoining();
    if (config.network().listen() == null) {
      config = config.listen("0.0.0.0:" + port);
    }
    return (id > initialMembers ? config.joining() : config).start(id);
  }
}
