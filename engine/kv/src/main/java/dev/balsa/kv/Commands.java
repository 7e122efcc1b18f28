package dev.balsa.kv;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.codec.AuthCodec;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.codec.RequestCodec;
import dev.balsa.kv.codec.ResponseCodec;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.Response;
import dev.balsa.node.CommandClass;

/**
 * Encodes and decodes requests as log commands, and responses as results of {@link Store#apply}.
 * Thread-safe.
 */
public final class Commands {
  /**
   * The format version, which is the first byte of every command and response. It must change
   * whenever the previous version would decode a command differently or not at all, so that members
   * with the same format reject the same bytes.
   */
  static final int FORMAT = 5;

  /**
   * Replaces {@link #FORMAT} in a command whose {@link Origin} follows. Only members with an audit
   * log record origins, so other commands stay small.
   */
  private static final int WITH_ORIGIN = 0x80 | FORMAT;

  private Commands() {}

  /**
   * Encodes a request from the member itself or its application, which needs no permissions.
   *
   * @param limits the limits to validate the request against
   * @throws KvException if the request violates an API rule or a limit
   */
  public static Bytes encode(Request request, StoreLimits limits) {
    return encode(request, limits, Caller.TRUSTED);
  }

  /**
   * Encodes a request like {@link #encode(Request, StoreLimits)}, for a caller whose permissions
   * are checked when the command is applied.
   */
  public static Bytes encode(Request request, StoreLimits limits, Caller caller) {
    return encode(request, limits, caller, 0);
  }

  /**
   * Encodes a request like {@link #encode(Request, StoreLimits, Caller)}, with a response of
   * unlimited size.
   *
   * @param waiterId the ID of a waiter registered with {@link Store#waiters}, or 0 for none
   */
  public static Bytes encode(Request request, StoreLimits limits, Caller caller, long waiterId) {
    return encode(request, limits, caller, waiterId, Origin.UNKNOWN);
  }

  /** Like {@link #encode(Request, StoreLimits, Caller, long)}, and records the origin. */
  public static Bytes encode(
      Request request, StoreLimits limits, Caller caller, long waiterId, Origin origin) {
    KvError error = limits.check(request);
    if (error != null) {
      throw new KvException(error);
    }
    Bytes encoded = encode(command(request, limits, caller, waiterId, origin));
    if (encoded.length() > limits.commandBytesMax()) {
      throw new KvException(KvError.TOO_LARGE);
    }
    return encoded;
  }

  static Bytes encode(Command command) {
    ByteWriter out = new ByteWriter(RequestCodec.sizeHint(command.request()));
    Origin origin = command.origin();
    if (origin.address().isEmpty()) {
      out.octet(FORMAT);
    } else {
      out.octet(WITH_ORIGIN)
          .bytes(Bytes.utf8(origin.address()))
          .bytes(Bytes.utf8(origin.certificate()));
    }
    out.varint(command.storeBytesMax());
    out.varint(command.responseBytesMax());
    out.varint(command.visitedKeysMax());
    out.varint(command.historyBytesMax());
    out.varint(command.memoryQuotaBytes());
    out.varint(command.waiterId());
    AuthCodec.writeCaller(command.caller(), out);
    RequestCodec.write(command.request(), out);
    return out.written();
  }

  /**
   * Decodes a command. The result shares the given bytes.
   *
   * @throws MalformedBytesException if the bytes are not a valid command in this format
   */
  public static Command decode(Bytes encoded) {
    boolean hasOrigin = hasOrigin(encoded);
    ByteReader in =
        hasOrigin
            ? new ByteReader("a command", encoded.slice(1, encoded.length()))
            : start("a command", encoded);
    Origin origin =
        hasOrigin
            ? new Origin(in.bytes("address").utf8(), in.bytes("certificate").utf8())
            : Origin.UNKNOWN;
    Command command =
        new Command(
            in.varint("storeBytesMax"),
            in.varint("responseBytesMax"),
            in.varint("visitedKeysMax"),
            in.varint("historyBytesMax"),
            in.varint("memoryQuotaBytes"),
            in.varint("waiterId"),
            AuthCodec.readCaller(in),
            origin,
            RequestCodec.read(in));
    in.end();
    return command;
  }

  /**
   * Encodes a request without limits or a caller, for a client to send. The member that receives it
   * adds both.
   */
  public static Bytes encodeRequest(Request request) {
    ByteWriter out = new ByteWriter(RequestCodec.sizeHint(request));
    out.octet(FORMAT);
    RequestCodec.write(request, out);
    return out.written();
  }

  /**
   * Decodes the result of {@link #encodeRequest}. The request shares the given bytes.
   *
   * @throws MalformedBytesException if the bytes are not a valid request in this format
   */
  public static Request decodeRequest(Bytes encoded) {
    ByteReader in = start("a request", encoded);
    Request request = RequestCodec.read(in);
    in.end();
    return request;
  }

  /** Returns the class of the command for a request. */
  public static CommandClass classify(Request request) {
    return switch (request) {
      case TickRequest tick -> CommandClass.PERIODIC;
      case LeaseRenewRequest renewal -> CommandClass.PERIODIC;
      case AuthRequest.TokenRenew renewal -> CommandClass.PERIODIC;
      case AuthRequest.Authenticate login -> CommandClass.CONTROL;
      case QuotaRequest quota -> CommandClass.CONTROL;
      case AlarmRequest alarm when alarm.action() == AlarmRequest.Action.DEACTIVATE ->
          CommandClass.CLEANUP;
      case LeaseRevokeRequest revocation -> CommandClass.CLEANUP;
      case CompactionRequest compaction -> CommandClass.CLEANUP;
      case RequestOp op when !hasPut(op) -> CommandClass.CLEANUP;
      default -> CommandClass.ORDINARY;
    };
  }

  private static boolean hasPut(RequestOp op) {
    return op instanceof PutRequest
        || (op instanceof TxnRequest txn
            && (txn.success().stream().anyMatch(Commands::hasPut)
                || txn.failure().stream().anyMatch(Commands::hasPut)));
  }

  /** Returns whether the first byte is a different format version. */
  static boolean isOfAnotherFormat(Bytes encoded) {
    return !encoded.isEmpty() && encoded.at(0) != FORMAT && !hasOrigin(encoded);
  }

  private static boolean hasOrigin(Bytes encoded) {
    return !encoded.isEmpty() && (encoded.at(0) & 0xff) == WITH_ORIGIN;
  }

  /** Encodes a response. */
  public static Bytes encodeResponse(Response response) {
    ByteWriter out = new ByteWriter(ResponseCodec.sizeHint(response));
    out.octet(FORMAT);
    ResponseCodec.write(response, out);
    return out.written();
  }

  /**
   * Decodes a response. The result shares the given bytes.
   *
   * @throws MalformedBytesException if the bytes are not a valid response in this format
   */
  public static Response decodeResponse(Bytes encoded) {
    ByteReader in = start("a response", encoded);
    Response response = ResponseCodec.read(in);
    in.end();
    return response;
  }

  private static ByteReader start(String subject, Bytes encoded) {
    ByteReader in = new ByteReader(subject, encoded);
    int format = in.octet("its format");
    if (format != FORMAT) {
      throw in.malformed(
          "has format " + format + ", but this version supports format " + FORMAT + " only");
    }
    return in;
  }

  static Command command(
      Request request, StoreLimits limits, Caller caller, long waiterId, Origin origin) {
    return new Command(
        limits.storeBytesMax(),
        limits.responseBytesMax(),
        limits.visitedKeysMax(),
        limits.historyBytesMax(),
        limits.memoryQuotaBytes(),
        waiterId,
        caller,
        origin,
        request);
  }
}
