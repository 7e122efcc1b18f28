package dev.balsa.cli.client;

import dev.balsa.cli.output.Failure;
import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.MemberStatusRequest;
import dev.balsa.etcd.admin.Membership;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.lab.LabNodeArguments;
import dev.balsa.lab.nodefiles.DirectorySettings;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Finds the nodes of a lab, for a command that has been given no endpoints. */
final class RunningLab {
  private RunningLab() {}

  /**
   * Returns the client addresses of the lab, unless none of its nodes is running.
   *
   * @throws Failure if a port of the lab is open, but nothing responds within the wait
   */
  static Optional<List<InetSocketAddress>> endpoints(ClientSettings settings, Duration wait) {
    Path directory = LabNodeArguments.chosenDirectory(null);
    Layout lab = DirectorySettings.read(directory).layout(directory);
    return isRunning(lab, settings, wait)
        ? Optional.of(lab.nodes().stream().map(lab::client).toList())
        : Optional.empty();
  }

  /** Other programs use the lab's ports too. A paused node must not delay the command. */
  private static boolean isRunning(Layout lab, ClientSettings settings, Duration wait) {
    ClientSettings untilCanceled = settings.withConnectTimeout(wait).withRequestTimeout(null);
    List<Callable<Membership.Member>> requests =
        lab.nodes().stream()
            .filter(node -> isListening(lab.client(node)))
            .<Callable<Membership.Member>>map(node -> () -> identify(lab, node, untilCanceled))
            .toList();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return !requests.isEmpty()
          && threads.invokeAny(requests, wait.toMillis(), TimeUnit.MILLISECONDS) != null;
    } catch (TimeoutException silent) {
      throw new Failure(
          ExitCode.UNAVAILABLE,
          "A port of the lab is open, but no node responds. Resume the paused nodes, or specify "
              + "other addresses with --endpoints.");
    } catch (ExecutionException noLabNode) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while looking for the lab's nodes", e);
    }
  }

  /** Throws unless a member with the node's peer address responds. Sends no password. */
  private static Membership.Member identify(Layout lab, long node, ClientSettings settings) {
    try (var client = new EtcdClient(lab.client(node), settings)) {
      MemberStatus status = client.call(AdminRpc.STATUS, MemberStatusRequest.getDefaultInstance());
      return status.getMembers().getMembersList().stream()
          .filter(member -> member.getAddress().equals(lab.address(node)))
          .findAny()
          .orElseThrow();
    }
  }

  private static boolean isListening(InetSocketAddress address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address, (int) ClientSettings.DEFAULT.connectTimeout().toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
