package dev.balsa.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Balsa's version, as recorded by the build, and the etcd version that it reports. */
public final class Version {
  public static final String TEXT = read();

  /** The etcd release whose API is served. Clients use it for feature detection. */
  public static final String ETCD = "3.7.4";

  /** The corresponding etcd cluster and storage version. */
  public static final String ETCD_CLUSTER = "3.7.0";

  private Version() {}

  private static String read() {
    Properties properties = new Properties();
    try (InputStream in = Version.class.getResourceAsStream("version.properties")) {
      properties.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read version.properties", e);
    }
    return properties.getProperty("version", "unknown");
  }
}
