package java.net;

import java.util.Collections;
import java.util.Enumeration;

/** Replaces the JDK's class, whose native code crashes under Wine 8. It reports no interfaces. */
public final class NetworkInterface {
  private NetworkInterface() {}

  public static Enumeration<NetworkInterface> getNetworkInterfaces() {
    return Collections.emptyEnumeration();
  }

  public static NetworkInterface getByInetAddress(InetAddress address) {
    return null;
  }

  static boolean isBoundInetAddress(InetAddress address) {
    return address.isLoopbackAddress();
  }
}
