package dev.balsa.kv;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.codec.AuthCodec;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.codec.RequestCodec;
import dev.balsa.kv.codec.ResponseCodec;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;

/**
 * Requests as proposals for the log, and answers as results of {@link Store#apply}. Safe for use by
 * many threads.
 */
public final class Commands {
  /**
   * The first byte of every command and answer. Another number is needed whenever a member of the
   * version before would read a command otherwise or not at all: members of one format refuse the
   * same bytes.
   */
  static final int FORMAT = 3;

  private Commands() {}

  /**
   * Encodes a request of the member itself or of its program, which needs no permission.
   *
   * @param limits the limits to check it against first
   * @throws KvException if it breaks a rule of the API or a limit; nothing need be proposed then
   */
  public static Bytes encode(Request request, StoreLimits limits) {
    return encode(request, limits, Caller.TRUSTED);
  }

  /**
   * As {@link #encode(Request, StoreLimits)}, for a caller whose permissions the store checks when
   * it applies the command.
   */
  public static Bytes encode(Request request, StoreLimits limits, Caller caller) {
    KvError wrong = limits.check(request);
    if (wrong != null) {
      throw new KvException(wrong);
    }
    Bytes encoded = encode(command(request, limits, caller));
    if (encoded.length() > limits.commandBytesMax()) {
      throw new KvException(KvError.TOO_LARGE);
    }
    return encoded;
  }

  static Bytes encode(Command command) {
    ByteWriter out = new ByteWriter(RequestCodec.sizeHint(command.request()));
    out.octet(FORMAT);
    out.varint(command.storeBytesMax());
    out.varint(command.answerBytesMax());
    out.varint(command.visitedKeysMax());
    out.varint(command.historyBytesMax());
    AuthCodec.writeCaller(command.caller(), out);
    RequestCodec.write(command.request(), out);
    return out.written();
  }

  /**
   * Decodes a proposal. The result shares the given bytes.
   *
   * @throws MalformedBytesException if it is not a command of this version
   */
  public static Command decode(Bytes encoded) {
    ByteReader in = start("a command", encoded);
    Command command =
        new Command(
            in.varint("storeBytesMax"),
            in.varint("answerBytesMax"),
            in.varint("visitedKeysMax"),
            in.varint("historyBytesMax"),
            AuthCodec.readCaller(in),
            RequestCodec.read(in));
    in.end();
    return command;
  }

  /** Whether bytes begin as the commands of another version do. */
  static boolean isOfAnotherFormat(Bytes encoded) {
    return !encoded.isEmpty() && encoded.at(0) != FORMAT;
  }

  /** Encodes an answer. */
  public static Bytes encodeResponse(Response response) {
    ByteWriter out = new ByteWriter(ResponseCodec.sizeHint(response));
    out.octet(FORMAT);
    ResponseCodec.write(response, out);
    return out.written();
  }

  /**
   * Decodes an answer. The result shares the given bytes.
   *
   * @throws MalformedBytesException if it is not an answer of this version
   */
  public static Response decodeResponse(Bytes encoded) {
    ByteReader in = start("an answer", encoded);
    Response response = ResponseCodec.read(in);
    in.end();
    return response;
  }

  private static ByteReader start(String subject, Bytes encoded) {
    ByteReader in = new ByteReader(subject, encoded);
    int format = in.octet("its format");
    if (format != FORMAT) {
      throw in.malformed(
          "is of format " + format + ", and this version reads format " + FORMAT + " only");
    }
    return in;
  }

  static Command command(Request request, StoreLimits limits, Caller caller) {
    return new Command(
        limits.storeBytesMax(),
        limits.answerBytesMax(),
        limits.visitedKeysMax(),
        limits.historyBytesMax(),
        caller,
        request);
  }
}
