package dev.balsa.cli.etcd;

import dev.balsa.cli.Failure;
import dev.balsa.cli.Faq;
import dev.balsa.cli.member.MemberRun;
import dev.balsa.net.Security;
import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.cluster.MemberUrl;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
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
 * @param metrics for metrics and health checks only
 */
record ClientUrls(List<MemberUrl> api, List<MemberUrl> metrics, Map<MemberUrl, Security> security) {
  static ClientUrls of(Flags flags) throws IOException {
    // Lists often have both localhost and 127.0.0.1.
    Map<InetSocketAddress, MemberUrl> api = new LinkedHashMap<>();
    for (Flag flag : List.of(Flag.LISTEN_CLIENT_URLS, Flag.LISTEN_CLIENT_HTTP_URLS)) {
      for (MemberUrl url : flags.urls(flag)) {
        MemberUrl same = api.putIfAbsent(url.resolve(), url);
        if (same != null && same.isTls() != url.isTls()) {
          throw new IllegalArgumentException(
              flag + " has " + same + " and " + url + "; give http and https a port each");
        }
      }
    }
    List<MemberUrl> metrics = flags.urls(Flag.LISTEN_METRICS_URLS);
    List<MemberUrl> all = Stream.concat(api.values().stream(), metrics.stream()).toList();
    return new ClientUrls(
        List.copyOf(api.values()), metrics, TlsFlags.CLIENT.security(flags, all, EtcdLog::warn));
  }

  <T> T listenFirst(BiFunction<InetSocketAddress, Security, T> listen) {
    return listen(api.getFirst(), listen);
  }

  void listenFurther(BalsaServer server) {
    api.stream().skip(1).forEach(url -> listen(url, server::listen));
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
