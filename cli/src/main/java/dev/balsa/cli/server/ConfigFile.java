package dev.balsa.cli.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Reads etcd's configuration file, which is YAML or JSON. */
final class ConfigFile {
  private static final String CLIENT_SECTION = "client-transport-security";
  private static final String PEER_SECTION = "peer-transport-security";

  private ConfigFile() {}

  /**
   * Returns the values by flag name, in command-line syntax.
   *
   * @throws IllegalArgumentException if the file is malformed, or a TLS section has an unknown key
   */
  static Map<String, String> read(Path file) throws IOException {
    Object document;
    try (InputStream in = Files.newInputStream(file)) {
      LoadSettings settings =
          LoadSettings.builder().setLabel(file.toString()).setSchema(new CoreSchema()).build();
      document = new Load(settings).loadFromInputStream(in);
    } catch (YamlEngineException malformed) {
      throw new IllegalArgumentException(
          "cannot parse " + file + " as YAML or JSON: " + malformed.getMessage(), malformed);
    }
    Map<String, String> values = new TreeMap<>();
    entries(document, "file " + file)
        .forEach((key, value) -> {
          if (key.equals(CLIENT_SECTION) || key.equals(PEER_SECTION)) {
            entries(value, "section " + key)
                .forEach(
                    (inner, setting) -> values.put(securityFlag(key, inner), text(inner, setting)));
          } else {
            values.put(key, text(key, value));
          }
        });
    return values;
  }

  /** Returns the entries that have a non-empty value. */
  private static Map<String, Object> entries(@Nullable Object node, String what) {
    Map<String, Object> entries = new TreeMap<>();
    if (node instanceof Map<?, ?> map) {
      map.forEach((key, value) -> {
        if (value != null && !text("", value).isEmpty()) {
          entries.put(String.valueOf(key), value);
        }
      });
    } else if (node != null) {
      throw new IllegalArgumentException(what + " must consist of 'key: value' lines");
    }
    return entries;
  }

  private static String securityFlag(String section, String key) {
    boolean isPeer = section.equals(PEER_SECTION);
    String side = isPeer ? "peer-" : "client-";
    return switch (key) {
      case "cert-file",
          "key-file",
          "client-cert-file",
          "client-key-file",
          "client-cert-auth",
          "trusted-ca-file",
          "auto-tls" ->
          isPeer ? side + key : key;
      case "crl-file", "skip-client-san-verification" -> side + key;
      case "allowed-hostname" -> side + "cert-" + key;
      case String name when name.equals("allowed-cn") && isPeer -> side + "cert-" + key;
      default ->
          throw new IllegalArgumentException(
              "section " + section + " has unknown key " + key + "; correct or remove it");
    };
  }

  private static String text(String key, Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
    // In etcd's configuration file, numeric durations are in nanoseconds.
    boolean isTime = key.startsWith("grpc-keepalive-") || key.endsWith("-notify-interval");
    return isTime && value instanceof Number ? value + "ns" : value.toString();
  }
}
