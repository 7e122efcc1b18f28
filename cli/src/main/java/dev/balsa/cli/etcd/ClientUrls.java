package dev.balsa.cli.etcd;

import dev.balsa.cli.member.MemberRun;
import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.net.Security;
import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.cluster.MemberUrl;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The URLs at which a member listens for clients.
 *
 * @param api for everything; at least one
 * @param http for etcd's HTTP paths only
 * @param metrics for metrics and health checks only
 */
record ClientUrls(
    List<MemberUrl> api,
    List<MemberUrl> http,
    List<MemberUrl> metrics,
    Map<MemberUrl, Security> security) {
  static ClientUrls of(Flags flags) throws IOException {
    Map<InetSocketAddress, MemberUrl> api = byAddress(flags, Flag.LISTEN_CLIENT_URLS);
    Map<InetSocketAddress, MemberUrl> http = byAddress(flags, Flag.LISTEN_CLIENT_HTTP_URLS);
    http.forEach((address, url) -> {
      if (api.containsKey(address)) {
        throw new IllegalArgumentException(
            "%s and %s both use the address of %s; give each its own port"
                .formatted(Flag.LISTEN_CLIENT_URLS, Flag.LISTEN_CLIENT_HTTP_URLS, url));
      }
    });
    List<MemberUrl> metrics = flags.urls(Flag.LISTEN_METRICS_URLS);
    List<MemberUrl> all =
        Stream.of(api.values(), http.values(), metrics).flatMap(Collection::stream).toList();
    return new ClientUrls(
        List.copyOf(api.values()),
        List.copyOf(http.values()),
        metrics,
        TlsFlags.CLIENT.security(flags, all, EtcdLog::warn));
  }

  /** Lists often have both localhost and 127.0.0.1. */
  private static Map<InetSocketAddress, MemberUrl> byAddress(Flags flags, Flag flag) {
    Map<InetSocketAddress, MemberUrl> urls = new LinkedHashMap<>();
    for (MemberUrl url : flags.urls(flag)) {
      MemberUrl same = urls.putIfAbsent(url.resolve(), url);
      if (same != null && same.isTls() != url.isTls()) {
        throw new IllegalArgumentException(
            flag + " has " + same + " and " + url + "; give http and https a port each");
      }
    }
    return urls;
  }

  <T> T listenFirst(BiFunction<InetSocketAddress, Security, T> listen) {
    return listen(api.getFirst(), listen);
  }

  void listenFurther(BalsaServer server) {
    api.stream().skip(1).forEach(url -> listen(url, server::listen));
    http.forEach(url -> listen(url, server::listenForHttp));
    metrics.forEach(url -> listen(url, server::listenForMetrics));
  }

  private <T> T listen(MemberUrl url, BiFunction<InetSocketAddress, Security, T> listen) {
    try {
      return listen.apply(url.resolve(), Objects.requireNonNull(security.get(url)));
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof CertificateFilesException) {
        throw e;
      }
      throw new Failure(
          ExitCode.ADDRESS_BUSY,
          Faq.ADDRESS_BUSY,
          "Cannot listen on "
              + url
              + ": "
              + MemberRun.reason(e)
              + ". Choose another URL, or stop the process that has it.",
          e);
    }
  }
}
