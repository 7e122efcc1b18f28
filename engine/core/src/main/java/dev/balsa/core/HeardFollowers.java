package dev.balsa.core;

import java.util.AbstractList;
import java.util.List;

/**
 * The followers that have answered a leader, for observers.
 *
 * <p>Each element is read on access, by any thread, while the leader goes on. A copy in each turn
 * would be wasted, because observers rarely read it.
 */
final class HeardFollowers extends AbstractList<FollowerStatus> {
  private final List<Progress> followers;

  HeardFollowers(List<Progress> followers) {
    this.followers = followers.stream().filter(Progress::hasAnswered).toList();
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
