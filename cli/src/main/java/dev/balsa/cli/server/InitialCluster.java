package dev.balsa.cli.server;

import dev.balsa.Cluster;
import dev.balsa.Member;
import dev.balsa.server.cluster.MemberUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The value of {@code --initial-cluster}. Members are numbered from 1 in the order of their names.
 *
 * @param urls the peer URLs by name; the others dial the first one of each member
 */
public record InitialCluster(SortedMap<String, List<MemberUrl>> urls) {
  /**
   * Reads {@code NAME=URL,...}. A member with several URLs appears once for each.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static InitialCluster parse(String text) {
    SortedMap<String, List<MemberUrl>> urls = new TreeMap<>();
    for (String entry : text.replaceFirst(",\\s*$", "").split(",", -1)) {
      String[] parts = entry.strip().split("=", 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException(
            "--initial-cluster has \""
                + entry
                + "\"; write NAME=URL, such as a=http://10.0.0.1:2380");
      }
      urls.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(MemberUrl.parse(parts[1]));
    }
    return new InitialCluster(urls);
  }

  /** The members, ascending. */
  public List<Member> members() {
    List<Member> members = new ArrayList<>();
    urls.values()
        .forEach(own -> members.add(Member.of(members.size() + 1, own.getFirst().address())));
    return members;
  }

  /**
   * The number of a member.
   *
   * @throws IllegalArgumentException if no member has this name
   */
  public long number(String name) {
    if (!urls.containsKey(name)) {
      throw new IllegalArgumentException(
          "--name is "
              + name
              + ", and --initial-cluster names only "
              + urls.keySet()
              + "; correct one of them");
    }
    return urls.headMap(name).size() + 1L;
  }

  /**
   * The id of a new cluster. Most clusters keep the standard token, so names and URLs count, too.
   */
  long clusterId(String token) {
    return Cluster.id(token + " " + urls);
  }
}
