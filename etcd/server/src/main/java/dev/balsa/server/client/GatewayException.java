package dev.balsa.server.client;

/** A request did not end well. The kind says whether it may have taken effect. */
public abstract sealed class GatewayException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean answered;

  private GatewayException(boolean answered, String message) {
    super(message, null, false, false);
    this.answered = answered;
  }

  /** Whether a member said so; otherwise none gave an answer that can be understood. */
  public boolean answered() {
    return answered;
  }

  /** No endpoint did it; nothing happened, and it is safe to try again. */
  public static final class NotDone extends GatewayException {
    private static final long serialVersionUID = 1;

    NotDone(boolean answered, String message) {
      super(answered, message);
    }
  }

  /** It may have happened; only reading can tell. */
  public static final class Unknown extends GatewayException {
    private static final long serialVersionUID = 1;

    Unknown(boolean answered, String message) {
      super(answered, message);
    }
  }

  /**
   * The request took effect, but its answer could not be sent; read the state to learn the result.
   */
  public static final class AnswerLost extends GatewayException {
    private static final long serialVersionUID = 1;

    AnswerLost(String message) {
      super(true, message);
    }
  }

  /** The request itself is not acceptable; nothing happened, and trying again will not help. */
  public static final class Refused extends GatewayException {
    private static final long serialVersionUID = 1;

    private final int code;

    Refused(int code, String message) {
      super(true, message);
      this.code = code;
    }

    /** The number gRPC gives this kind of error. */
    public int code() {
      return code;
    }
  }
}
