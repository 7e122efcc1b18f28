package dev.balsa.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Which version this is, as the build wrote it down. */
public final class Version {
  public static final String TEXT = read();

  /** The release of etcd whose API is served. Clients choose their features by it. */
  public static final String ETCD = "3.7.1";

  /** The same as etcd names the version of a cluster and of its storage. */
  public static final String ETCD_CLUSTER = "3.7.0";

  private Version() {}

  private static String read() {
    Properties properties = new Properties();
    try (InputStream in = Version.class.getResourceAsStream("version.properties")) {
      properties.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException("version.properties cannot be read", e);
    }
    return properties.getProperty("version", "unknown");
  }
}
