package dev.balsa.kv.codec;

/**
 * The connection on which a request arrived, for the audit logs of all members. Unlike a {@link
 * dev.balsa.kv.requests.Caller}, it does not affect the response.
 *
 * @param address the client's IP address, or empty if it was not recorded
 * @param certificate the subject of the client's verified certificate, or empty
 */
public record Origin(String address, String certificate) {
  /** The origin of a request for which none was recorded. It takes no space in a command. */
  public static final Origin UNKNOWN = new Origin("", "");
}
