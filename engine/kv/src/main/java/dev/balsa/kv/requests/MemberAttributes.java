package dev.balsa.kv.requests;

import java.util.List;

/**
 * The attributes of a member that are exposed to etcd clients. Membership itself is determined only
 * by the configuration in the log.
 *
 * @param id the member ID
 * @param name the member's name; empty until it has started
 * @param peerUrls the URLs advertised to other members
 * @param clientUrls the URLs advertised to clients
 */
public record MemberAttributes(
    long id, String name, List<String> peerUrls, List<String> clientUrls) {
  /** Copies the lists. */
  public MemberAttributes {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /** Returns whether all attributes except the ID are empty. */
  public boolean isEmpty() {
    return name.isEmpty() && peerUrls.isEmpty() && clientUrls.isEmpty();
  }
}
