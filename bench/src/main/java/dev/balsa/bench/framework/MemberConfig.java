package dev.balsa.bench.framework;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * What a member needs to join its cluster.
 *
 * @param id the member's number, starting at 1
 * @param addresses the peer addresses of all members, ordered by ID
 * @param directory the member's data directory, which does not exist before its first start
 */
public record MemberConfig(long id, List<InetSocketAddress> addresses, Path directory) {
  /** Returns this member's peer address. */
  public InetSocketAddress address() {
    return addresses.get((int) id - 1);
  }

  /** Returns the IDs of all members. */
  public List<Long> ids() {
    return LongStream.rangeClosed(1, addresses.size()).boxed().toList();
  }

  /** Returns the peer addresses by ID. */
  public Map<Long, InetSocketAddress> addressesById() {
    return ids().stream()
        .collect(Collectors.toMap(each -> each, each -> addresses.get(each.intValue() - 1)));
  }

  /** Returns the peer addresses as {@code host:port}. */
  public String[] hostPorts() {
    return addresses.stream()
        .map(each -> each.getAddress().getHostAddress() + ":" + each.getPort())
        .toArray(String[]::new);
  }
}
