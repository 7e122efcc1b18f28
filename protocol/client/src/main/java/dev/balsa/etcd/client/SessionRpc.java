package dev.balsa.etcd.client;

import dev.balsa.etcd.session.CloseSessionRequest;
import dev.balsa.etcd.session.ExecuteRequest;
import dev.balsa.etcd.session.KeepSessionAliveRequest;
import dev.balsa.etcd.session.OpenSessionRequest;
import dev.balsa.etcd.session.OpenSessionResponse;
import dev.balsa.etcd.session.SessionResponse;

/** The methods of {@code balsa.Session}. etcd rejects them as unimplemented. */
public final class SessionRpc {
  /** Opens a session. It is safe to resend, because an unused session expires. */
  public static final Rpc<OpenSessionRequest, OpenSessionResponse> OPEN =
      Rpc.read("balsa.Session/Open", OpenSessionResponse.getDefaultInstance());

  /**
   * Applies a command at most once. The caller resends it, because only the caller can remember
   * that a rejected attempt followed one with an unknown outcome.
   */
  public static final Rpc<ExecuteRequest, SessionResponse> EXECUTE =
      Rpc.write("balsa.Session/Execute", SessionResponse.getDefaultInstance());

  /** Keeps an idle session from expiring. */
  public static final Rpc<KeepSessionAliveRequest, SessionResponse> KEEP_ALIVE =
      Rpc.read("balsa.Session/KeepAlive", SessionResponse.getDefaultInstance());

  /** Closes a session. */
  public static final Rpc<CloseSessionRequest, SessionResponse> CLOSE =
      Rpc.read("balsa.Session/Close", SessionResponse.getDefaultInstance());

  private SessionRpc() {}
}
