package dev.balsa.kv.requests;

import java.util.List;

/**
 * The facts about a member that etcd's clients ask for. The configuration in the log alone says
 * which members exist.
 *
 * @param id the id of the member
 * @param name empty until the member has started
 * @param peerUrls as advertised to members
 * @param clientUrls as advertised to clients
 */
public record MemberAttributes(
    long id, String name, List<String> peerUrls, List<String> clientUrls) {
  /** Copies the lists. */
  public MemberAttributes {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /** Whether nothing but the id is known. */
  public boolean isEmpty() {
    return name.isEmpty() && peerUrls.isEmpty() && clientUrls.isEmpty();
  }
}
