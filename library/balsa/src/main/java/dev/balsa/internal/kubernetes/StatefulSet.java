package dev.balsa.internal.kubernetes;

import dev.balsa.Member;
import dev.balsa.core.Check;
import dev.balsa.core.Configuration;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.RealThreads;
import dev.balsa.log.AsyncLogger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Starts the member of a Kubernetes pod, whose name determines the ID and the addresses. */
public record StatefulSet(String serviceDomain, int port, int initialMembers) {
  private static final System.Logger LOG = AsyncLogger.of(StatefulSet.class);
  private static final Pattern POD = Pattern.compile("([^.]+)-(0|[1-9][0-9]{0,3})(?:\\..*)?");
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int POLLS_PER_WARNING = 500;

  /**
   * A pod's view of its StatefulSet.
   *
   * @param id the pod's member ID
   * @param members maps any member ID to the address of its pod
   */
  public record Pod(long id, LongFunction<Member> members) {}

  public StatefulSet {
    if (!serviceDomain.matches("[A-Za-z0-9][A-Za-z0-9.-]{0,199}")) {
      throw new IllegalArgumentException(
          "\"%s\" is not a service domain, such as orders.default.svc.cluster.local"
              .formatted(serviceDomain));
    }
    Check.range("port", port, 1, 65_535);
    Check.range("initialMembers", initialMembers, 1, Configuration.VOTERS_MAX);
  }

  /** Returns the host name. Container runtimes export it, which avoids a DNS lookup. */
  public static String hostName() {
    String exported = System.getenv("HOSTNAME");
    try {
      return exported != null ? exported : InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      throw new IllegalStateException("cannot find the host name; set HOSTNAME to the pod name", e);
    }
  }

  public Pod pod(String hostName) {
    Matcher matcher = POD.matcher(hostName);
    if (!matcher.matches()) {
      throw new IllegalStateException(
          "the host name \"%s\" is not that of a StatefulSet pod, such as orders-0"
              .formatted(hostName));
    }
    String name = matcher.group(1);
    long id = Long.parseLong(matcher.group(2)) + 1;
    if (id > initialMembers + Configuration.LEARNERS_MAX) {
      throw new IllegalStateException(
          "pod %s cannot join: at most %d pods can follow the initial members; use a client instead"
              .formatted(hostName, Configuration.LEARNERS_MAX));
    }
    return new Pod(
        id, each -> new Member(each, name + "-" + (each - 1) + "." + serviceDomain, port));
  }

  public MemberConfig config(MemberConfig base, Pod pod) {
    // A later pod needs only the initial members to join. It learns of the others from the log.
    List<Member> members =
        LongStream.concat(LongStream.rangeClosed(1, initialMembers), LongStream.of(pod.id()))
            .distinct()
            .mapToObj(pod.members())
            .toList();
    MemberConfig config = base.members(members).rejoining();
    if (config.network().listen() == null) {
      // The pod's own DNS record may not exist yet.
      config = config.listen("0.0.0.0:" + port);
    }
    return pod.id() > initialMembers ? config.joining() : config;
  }

  public EmbeddedMember start(MemberConfig base, Pod pod) {
    PodAdmission admission = new PodAdmission(initialMembers, pod.members());
    MemberConfig config = config(base, pod).netListener(admission);
    EmbeddedMember member = config.start(pod.id());
    admission.setNode(member.raftNode());
    if (member.startedBlank() && isFenced(member)) {
      // This start moves the fenced directory aside, and asks the leader to replace it.
      member = config.start(pod.id());
      admission.setNode(member.raftNode());
    }
    return member;
  }

  /**
   * Waits until a member with an empty directory has a leader or is fenced. Only its peers know
   * whether it is new or has lost its volume. Closes the member unless it has a leader.
   */
  private static boolean isFenced(EmbeddedMember member) {
    ApplicationThreads threads = RealThreads.INSTANCE;
    CompletableFuture<?> terminated = member.terminated();
    long id = member.self().id();
    try {
      for (long polls = 1; !threads.await(terminated, POLL_NANOS); polls++) {
        if (member.status().leader().isPresent()) {
          return false;
        }
        if (polls % POLLS_PER_WARNING == 0) {
          LOG.log(
              Level.WARNING,
              "member "
                  + id
                  + " is waiting for the other pods; check podManagementPolicy: Parallel,"
                  + " publishNotReadyAddresses: true, and the service domain");
        }
      }
      terminated.join();
    } catch (InterruptedException e) {
      member.close();
      Thread.currentThread().interrupt();
      throw new BalsaStartException(
          Kind.INTERRUPTED, "Member " + id + " was interrupted while waiting for its peers", e);
    } catch (CompletionException e) {
      member.close();
      if (e.getCause() instanceof BalsaStartException stopped && stopped.kind() == Kind.FENCED) {
        return true;
      }
      throw new BalsaStartException(
          Kind.DIRECTORY_UNUSABLE,
          "Member " + id + " stopped while starting: " + e.getMessage(),
          e.getCause());
    }
    return false;
  }
}
