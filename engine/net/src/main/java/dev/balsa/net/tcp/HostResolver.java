package dev.balsa.net.tcp;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Resolves host names; replaceable in tests. Must be thread-safe. */
public interface HostResolver {
  /** Returns a current address of the host. May block. */
  InetAddress address(String host) throws UnknownHostException;
}
