package dev.balsa.net.tcp;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** How host names become addresses: by the system, or as a test wants. By any thread. */
public interface HostResolver {
  /** An address of the host, as of now. May block. */
  InetAddress address(String host) throws UnknownHostException;
}
