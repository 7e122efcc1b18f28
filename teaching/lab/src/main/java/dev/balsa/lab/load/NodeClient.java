package dev.balsa.lab.load;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.lab.check.NodeView;
import dev.balsa.log.directory.MemberId;
import dev.balsa.server.client.ClientSettings;
import dev.balsa.server.client.GatewayClient;
import dev.balsa.server.client.GatewayException;
import dev.balsa.server.client.MemberList;
import dev.balsa.server.client.ServerReply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks one node of a lab, once for each request: what a node refuses must stay undone. Safe for use
 * by many threads.
 */
public final class NodeClient implements AutoCloseable {
  private static final int VIEW_MILLIS = 2_000;

  /** How many keys one answer holds when everything is read. */
  private static final int PAGE_KEYS = 1_000;

  private final long node;
  private final InetSocketAddress address;
  private final int viewMillis;
  private final GatewayClient client;

  /** A client of a node at an address; nothing is sent yet. */
  public NodeClient(long node, InetSocketAddress address) {
    this(node, address, VIEW_MILLIS);
  }

  /**
   * Creates a client with its own timeout for connecting and for status requests.
   *
   * @param viewMillis from 1 to 600,000; the default is 2,000
   */
  public NodeClient(long node, InetSocketAddress address, long viewMillis) {
    this.viewMillis = Math.toIntExact(viewMillis);
    this.node = node;
    this.address = address;
    this.client = new GatewayClient(List.of(address), within(viewMillis));
  }

  private ClientSettings within(long timeoutMillis) {
    return new ClientSettings(
        viewMillis, (int) timeoutMillis, ClientSettings.STANDARD.replyBytesMax(), false);
  }

  /** A value from the memory of one node, and its possible age, if the node told it. */
  public record LocalValue(@Nullable String value, ServerReply.@Nullable Age age) {}

  /** Writes a key. */
  public Reply put(String key, String value, long timeoutMillis) {
    return ask(timeoutMillis, asked -> done(asked.put(putting(key, value))));
  }

  /** A write of a key, also as a part of a transaction. */
  public static PutRequest putting(String key, String value) {
    return PutRequest.of(Bytes.utf8(key), Bytes.utf8(value));
  }

  /** Reads a key, linearizably. */
  public Reply range(String key, long timeoutMillis) {
    return range(RangeRequest.of(Bytes.utf8(key)), timeoutMillis);
  }

  private Reply range(RangeRequest request, long timeoutMillis) {
    return ask(timeoutMillis, asked -> new Reply.Done(pairs(asked.range(request).response())));
  }

  /** Does several things at once; their results are not told. */
  public Reply transaction(List<RequestOp> operations, long timeoutMillis) {
    TxnRequest request = new TxnRequest(List.of(), operations, List.of());
    return ask(timeoutMillis, asked -> done(asked.txn(request)));
  }

  /**
   * Reads every key that begins with a prefix, linearizably, page by page.
   *
   * @throws IOException if a page is not answered in time
   */
  public Map<String, String> everything(String prefix, long timeoutMillis) throws IOException {
    Map<String, String> all = new TreeMap<>();
    Bytes end = KeyRange.prefixEnd(Bytes.utf8(prefix));
    String from = prefix;
    while (true) {
      RangeRequest page = RangeRequest.range(Bytes.utf8(from), end).withLimit(PAGE_KEYS);
      Reply reply = range(page, timeoutMillis);
      if (!(reply instanceof Reply.Done done)) {
        throw new IOException("reading everything back: " + reply);
      }
      all.putAll(done.pairs());
      if (done.pairs().size() < PAGE_KEYS) {
        return all;
      }
      from = done.pairs().keySet().stream().max(String::compareTo).orElse(from) + "\0";
    }
  }

  /**
   * Changes the members.
   *
   * @param how add, promote, remove, replace or move
   * @param body the request as JSON; see docs/http-api.md
   */
  public Reply changeMembers(String how, String body, long timeoutMillis) {
    return ask(timeoutMillis, asked -> done(asked.changeMembers(how, body)));
  }

  /** Reads a key from this node's own memory; null if the node does not answer. */
  public @Nullable LocalValue localOrNull(String key, long timeoutMillis) {
    try {
      ServerReply<RangeResponse> reply =
          client.with(within(timeoutMillis)).range(RangeRequest.of(Bytes.utf8(key)).local());
      return new LocalValue(new Reply.Done(pairs(reply.response())).value(), reply.age());
    } catch (GatewayException silent) {
      return null;
    }
  }

  /**
   * The id of the data directory that votes for a member, as this node knows, or 0 if none does or
   * a change of the members is going on.
   *
   * @param member its number
   * @throws IOException if the node does not answer
   */
  public long voter(long member) throws IOException {
    try {
      MemberList list = client.members();
      return list.members().stream()
          .filter(each -> !list.changing() && each.kind().equals("voter"))
          .mapToLong(MemberList.Row::id)
          .filter(id -> MemberId.number(id) == member)
          .findFirst()
          .orElse(0);
    } catch (GatewayException silent) {
      throw new IOException("node " + node + " does not answer: " + silent.getMessage(), silent);
    }
  }

  /**
   * The status of the node.
   *
   * @throws IOException if it does not answer
   */
  public NodeView view() throws IOException {
    return view(viewMillis);
  }

  /** As {@link #view()}, within a time of one's own. */
  public NodeView view(long timeoutMillis) throws IOException {
    try {
      return NodeView.of(client.with(within(timeoutMillis)).status(address));
    } catch (GatewayException silent) {
      throw new IOException("node " + node + " does not answer: " + silent.getMessage(), silent);
    }
  }

  private Reply ask(long timeoutMillis, Function<GatewayClient, Reply> request) {
    try {
      return request.apply(client.with(within(timeoutMillis)));
    } catch (GatewayException.AnswerLost done) {
      return new Reply.Done(Map.of());
    } catch (GatewayException failed) {
      boolean certain = !(failed instanceof GatewayException.Unknown);
      String message = String.valueOf(failed.getMessage());
      return failed.answered()
          ? new Reply.Refused(certain, message)
          : new Reply.Unreachable(certain, message);
    }
  }

  private static Reply done(Object ignored) {
    return new Reply.Done(Map.of());
  }

  private static Map<String, String> pairs(RangeResponse response) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (KeyValue pair : response.kvs()) {
      pairs.put(pair.key().utf8(), pair.value().utf8());
    }
    return pairs;
  }

  @Override
  public void close() {
    client.close();
  }
}
