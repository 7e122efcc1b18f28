package dev.balsa.core;

import java.util.AbstractList;
import java.util.List;

/**
 * A live view of the followers that have responded to the leader.
 *
 * <p>Elements are computed on access, from any thread. Observers rarely read them, so copying them
 * in every turn would be wasteful.
 */
final class RespondingFollowers extends AbstractList<FollowerStatus> {
  private final List<Progress> followers;

  RespondingFollowers(List<Progress> followers) {
    this.followers = followers.stream().filter(each -> each.contact().hasResponded()).toList();
  }

  @Override
  public FollowerStatus get(int position) {
    return followers.get(position).status();
  }

  @Override
  public int size() {
    return followers.size();
  }
}
