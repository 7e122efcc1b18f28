package dev.balsa.server.metrics;

import static dev.balsa.server.metrics.PrometheusText.truth;

import dev.balsa.core.Bytes;
import dev.balsa.core.FollowerStatus;
import dev.balsa.kv.StoreView;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.net.tls.Certificates;
import dev.balsa.net.tls.CurrentCertificates;
import dev.balsa.node.Counter;
import dev.balsa.node.NodeStatus;
import dev.balsa.server.error.Reply;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.transport.HttpExchange;
import dev.balsa.telemetry.MemberGauge;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The metrics of a member, in the text format of Prometheus. */
public final class MetricsService {
  static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

  private final ServedMember member;
  private final ClientLimits clientLimits;
  private final EtcdMetrics etcd;
  private final List<Certificates> clientCertificates;

  /** Takes a live view of the certificates of the client listeners. */
  public MetricsService(
      ServedMember member,
      ClientLimits clientLimits,
      EtcdMetrics etcd,
      List<Certificates> clientCertificates) {
    this.clientCertificates = clientCertificates;
    this.etcd = etcd;
    this.member = member;
    this.clientLimits = clientLimits;
  }

  public void metrics(HttpExchange exchange) {
    exchange.answer(new Reply(HttpResponseStatus.OK, TEXT, Bytes.utf8(text()), Map.of()));
  }

  private String text() {
    PrometheusText out = new PrometheusText();
    node(out, member.node().status());
    for (Counter counter : Counter.values()) {
      String name = "balsa_" + counter.name().toLowerCase(Locale.ROOT) + "_total";
      out.counter(name, counter.description(), member.node().count(counter));
    }
    links(out);
    clients(out);
    certificates(out);
    etcd.writeTo(out);
    return out.toString();
  }

  private void node(PrometheusText out, NodeStatus status) {
    StoreView view = member.store().view();
    for (MemberGauge gauge : MemberGauge.values()) {
      String name = "balsa_" + gauge.name().toLowerCase(Locale.ROOT);
      out.gauge(name, gauge.description(), gauge.read(status, view, member.limits()));
    }
    out.counter(
        "balsa_messages_dropped_total",
        "Messages of members it could not take.",
        status.messagesDropped());
    out.family("balsa_follower_match_index", "gauge", "On the leader: how far another one is.");
    for (FollowerStatus each : status.followers()) {
      out.sample("balsa_follower_match_index", label(each.member()), each.matchIndex());
    }
  }

  private void links(PrometheusText out) {
    out.family("balsa_peer_connected", "gauge", "1 if it is connected with another member.");
    for (PeerConnectionStatus link : member.links().get()) {
      long connected = truth(link.state() == PeerConnectionStatus.State.CONNECTED);
      out.sample("balsa_peer_connected", label(link.member()), connected);
    }
    out.family("balsa_peer_sent_bytes_total", "counter", "Bytes sent to another member.");
    for (PeerConnectionStatus link : member.links().get()) {
      out.sample("balsa_peer_sent_bytes_total", label(link.member()), link.bytesOut());
    }
    out.family("balsa_peer_received_bytes_total", "counter", "Bytes from another member.");
    for (PeerConnectionStatus link : member.links().get()) {
      out.sample("balsa_peer_received_bytes_total", label(link.member()), link.bytesIn());
    }
    out.family("balsa_peer_dropped_total", "counter", "Messages it did not send: too much waited.");
    for (PeerConnectionStatus link : member.links().get()) {
      out.sample("balsa_peer_dropped_total", label(link.member()), link.dropped());
    }
    out.family("balsa_peer_round_trip_micros", "gauge", "Last round trip of a ping.");
    for (PeerConnectionStatus link : member.links().get()) {
      out.sample("balsa_peer_round_trip_micros", label(link.member()), link.roundTripMicros());
    }
  }

  /** Sums only: one line for each client would be as many as there are clients. */
  private void clients(PrometheusText out) {
    out.gauge("balsa_clients", "Clients with an account of their own.", clientLimits.count());
    out.counter(
        "balsa_client_requests_total", "Requests that a rate applied to.", clientLimits.requests());
    out.counter(
        "balsa_client_over_requests_total",
        "Requests refused because their client was over its requests per second.",
        clientLimits.overRequests());
    out.counter(
        "balsa_client_over_bytes_total",
        "Requests refused because their client was over its bytes per second.",
        clientLimits.overBytes());
    out.counter(
        "balsa_client_over_share_total",
        "Requests refused because their client held more than was left for others.",
        clientLimits.overShare());
  }

  private void certificates(PrometheusText out) {
    // Listeners share their files, and Prometheus rejects duplicate series.
    Map<String, Long> expiries = new TreeMap<>();
    clientCertificates.forEach(each -> addExpiries(expiries, "client", each.poll()));
    member.peerCertificates().get().ifPresent(peer -> addExpiries(expiries, "peer", peer));
    String name = "balsa_certificate_expiry_timestamp_seconds";
    out.family(name, "gauge", "When a certificate in use expires, in seconds since the epoch.");
    expiries.forEach((labels, seconds) -> out.sample(name, labels, seconds));
  }

  private static void addExpiries(
      Map<String, Long> expiries, String port, CurrentCertificates current) {
    Map.of("cert", current.chain(), "trusted_ca", current.authorities())
        .forEach((file, certificates) -> {
          for (X509Certificate each : certificates) {
            String labels =
                String.join(
                    ",",
                    PrometheusText.label("port", port),
                    PrometheusText.label("file", file),
                    PrometheusText.label("serial", each.getSerialNumber().toString(16)));
            expiries.merge(labels, each.getNotAfter().toInstant().getEpochSecond(), Math::min);
          }
        });
  }

  private static String label(long peer) {
    return PrometheusText.label("peer", peer);
  }
}
