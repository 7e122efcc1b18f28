package dev.balsa.server.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.etcd.rpc.AuthUserAddRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;
import dev.balsa.node.sessions.SessionResult;
import dev.balsa.server.encoding.JsonParts;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.jwt.JsonWebTokens;
import dev.balsa.server.kv.KvRequests;
import dev.balsa.server.rpc.Protos;
import dev.balsa.server.rpc.RequestFields;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Decodes what a client and a server send each other, and applies a request to a store. The first
 * byte selects the format and the type of message.
 */
final class RequestsTarget implements FuzzTarget {
  private enum Format {
    JSON,
    PROTOBUF,
    SESSION_REQUEST,
    SESSION_RESPONSE,
    TOKEN,
    /** A header and claims, which the target signs. */
    SIGNED_TOKEN
  }

  private static final List<Format> FORMATS = List.of(Format.values());

  /** Together they have every type of field. */
  private static final List<Message> TYPES =
      List.of(
          TxnRequest.getDefaultInstance(),
          WatchRequest.getDefaultInstance(),
          AuthUserAddRequest.getDefaultInstance());

  private static final List<String> EXAMPLES =
      List.of(
          """
          {"compare":[{"key":"YQ==","target":"MOD","result":1,"mod_revision":"2"}],
          "success":[{"requestRange":{"key":"YQ==","range_end":"AA==","revision":2,"limit":1e1}}],
          "failure":[{"request_put":{"key":"YQ==","value":"Yg\\n==","prev_kv":true}},
          {"request_txn":{"success":[{"request_delete_range":{"key":"Yg"}}]}}],"x":null}\
          """,
          "{\"create_request\":{\"key\":\"YQ==\",\"filters\":[\"NOPUT\",1],\"watch_id\":-1}}",
          "{\"name\":\"\\u00e9\",\"options\":{\"no_password\":true}}");

  private static final String SECRET = "s".repeat(32);
  private static final Caller.Signed USER = new Caller.Signed("u", 1);

  private final ProtoJson json = new ProtoJson(100);
  private final RequestFields fields = new RequestFields(1000);
  private final JsonWebTokens tokens;

  RequestsTarget() throws IOException {
    Path key = Files.writeString(Files.createTempFile("balsa-fuzz", ".key"), SECRET);
    tokens = JsonWebTokens.read("HS256", key, null, Duration.ofMinutes(1));
    Files.delete(key);
  }

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (int type = 0; type < TYPES.size(); type++) {
      Bytes text = Bytes.utf8(EXAMPLES.get(type));
      Message message = Objects.requireNonNull(parse(Format.JSON, TYPES.get(type), text));
      seeds.add(input(Format.JSON, type, text));
      seeds.add(input(Format.PROTOBUF, type, Bytes.wrap(message.toByteArray())));
      if (message instanceof TxnRequest txn) {
        Request request = KvRequests.txn(txn);
        Bytes response =
            Commands.encodeResponse(
                ClusterLevel.FIRST, new Store().view().attempt(request).response());
        seeds.add(input(Format.SESSION_REQUEST, 0, Commands.encodeRequest(request)));
        seeds.add(
            input(Format.SESSION_RESPONSE, 0, new SessionResult.Done(response, true).encode()));
      }
    }
    String token = Objects.requireNonNull(tokens.sign(USER, Instant.EPOCH));
    String claims = "{\"alg\":\"HS256\"}\n{\"username\":\"u\",\"revision\":1,\"exp\":9,\"nbf\":0}";
    seeds.add(input(Format.TOKEN, 0, Bytes.utf8(token)));
    seeds.add(input(Format.SIGNED_TOKEN, 0, Bytes.utf8(claims)));
    return seeds;
  }

  private static byte[] input(Format format, int type, Bytes content) {
    int selector = FORMATS.indexOf(format) + FORMATS.size() * type;
    return new ByteWriter(content.length() + 1).octet(selector).raw(content).written().toArray();
  }

  @Override
  public int inputBytesMax() {
    return 1024;
  }

  @Override
  public boolean run(byte[] input) throws IOException, GeneralSecurityException {
    if (input.length == 0) {
      return false;
    }
    int selector = input[0] & 0xff;
    Format format = FORMATS.get(selector % FORMATS.size());
    Bytes content = Bytes.wrap(input, 1, input.length - 1);
    return switch (format) {
      case JSON, PROTOBUF ->
          message(format, TYPES.get(selector / FORMATS.size() % TYPES.size()), content);
      case SESSION_REQUEST -> sessionRequest(content);
      case SESSION_RESPONSE -> sessionResponse(content);
      case TOKEN -> {
        JsonWebTokens.Claims claims = tokens.verify(content.utf8(), Instant.EPOCH);
        Check.that(claims == null || claims.caller().equals(USER), "a token cannot be forged");
        yield claims != null;
      }
      case SIGNED_TOKEN -> tokens.verify(signed(content.utf8()), Instant.EPOCH) != null;
    };
  }

  private boolean message(Format format, Message type, Bytes content) throws IOException {
    Message message = parse(format, type, content);
    if (message == null) {
      return false;
    }
    ByteString binary = message.toByteString();
    Message reread = parse(Format.JSON, type, Bytes.utf8(JsonParts.print(message)));
    Check.that(message.equals(reread), "a message is read as it was printed");
    var _ = fields.overheadBytes(binary, type.getDescriptorForType());
    Request request;
    try {
      request = message instanceof TxnRequest txn ? KvRequests.txn(txn) : null;
    } catch (KvException | ApiException rejected) {
      return false;
    }
    return request == null || applies(request);
  }

  private @Nullable Message parse(Format format, Message type, Bytes content) {
    try {
      if (format == Format.PROTOBUF) {
        var _ = fields.overheadBytes(Protos.bytes(content), type.getDescriptorForType());
        return DiscardUnknownFieldsParser.wrap(type.getParserForType())
            .parseFrom(content.toArray());
      }
      Message.Builder builder = type.newBuilderForType();
      json.read(content.slice(0, json.objectEnd(content, 0)), builder);
      return builder.build();
    } catch (IOException | KvException | ApiException rejected) {
      return null;
    }
  }

  private static boolean sessionRequest(Bytes content) throws IOException {
    Request request;
    try {
      request = Commands.decodeRequest(content);
    } catch (MalformedBytesException rejected) {
      return false;
    }
    return applies(request);
  }

  private static boolean sessionResponse(Bytes content) {
    Response response;
    try {
      if (!(SessionResult.decode(content) instanceof SessionResult.Done done)) {
        return false;
      }
      response = Commands.decodeResponse(done.result());
    } catch (MalformedBytesException rejected) {
      return false;
    }
    Check.that(
        Commands.decodeResponse(Commands.encodeResponse(ClusterLevel.FIRST, response))
            .equals(response),
        "a response is decoded as it was encoded");
    return true;
  }

  /** Applies a request three times, so that it meets its own writes. */
  private static boolean applies(Request request) throws IOException {
    Bytes command;
    try {
      command = Commands.encode(request, StoreLimits.DEFAULT);
    } catch (KvException rejected) {
      return false;
    }
    Check.that(Commands.decode(command).request().equals(request), "a command keeps its request");
    Store store = new Store();
    for (int index = 1; index <= 3; index++) {
      var _ = Commands.decodeResponse(store.apply(new Entry(index, 1, EntryKind.COMMAND, command)));
    }
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    store.freeze().writeTo(snapshot);
    new Store().restore(new ByteArrayInputStream(snapshot.toByteArray()));
    return true;
  }

  private static String signed(String lines) throws GeneralSecurityException {
    Base64.Encoder base64 = Base64.getUrlEncoder();
    String content =
        String.join(
            ".", lines.lines().map(line -> base64.encodeToString(bytes(line))).limit(2).toList());
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(bytes(SECRET), "HmacSHA256"));
    return content + "." + base64.encodeToString(mac.doFinal(bytes(content)));
  }

  private static byte[] bytes(String text) {
    return Bytes.utf8(text).toArray();
  }
}
