package dev.balsa.internal.machine;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The log entry in which a member publishes the commands that it can decode. It is not a write to
 * the store, because a client that could change it could admit a command that stops the member.
 *
 * @param schema an encoded {@link CommandSchema}
 */
public record SchemaAnnouncement(Subject subject, Bytes schema) {
  static final CommandHeader HEADER = new CommandHeader(0xf7, "a schema announcement");

  /** The name of a state machine, and the number of a member that runs it. */
  public record Subject(String machine, long member) {
    /**
     * Returns the subject for the schema that the member announces when it starts, before it is
     * known to be able to apply the log. It has the negated number.
     */
    public Subject provisional() {
      return new Subject(machine, -member);
    }
  }

  /** Encodes this announcement as a proposal. */
  public Bytes encode() {
    return HEADER
        .write(new ByteWriter(64 + schema.length()))
        .bytes(Bytes.utf8(subject.machine()))
        .anyLong(subject.member())
        .raw(schema)
        .written();
  }

  /**
   * Decodes a proposal. The result does not share the given bytes.
   *
   * @return the announcement, or null if the proposal is of another kind
   * @throws dev.balsa.core.MalformedBytesException if the announcement is truncated or its level is
   *     not supported
   */
  public static @Nullable SchemaAnnouncement decode(Bytes encoded) {
    if (!HEADER.matches(encoded)) {
      return null;
    }
    ByteReader in = HEADER.read(encoded);
    Subject subject = new Subject(in.bytes("the name").utf8(), in.anyLong("the member"));
    return new SchemaAnnouncement(subject, Bytes.wrap(in.rest().toArray()));
  }
}
