package dev.balsa.core;

import dev.balsa.core.Configuration.Address;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes configurations for log entries, snapshots and messages. Decoding is strict: input that
 * the encoder cannot produce is rejected.
 */
public final class ConfigurationCodec {
  /*
   * Format: the level byte; the voters, outgoing, learners and next lists, each as a one-byte count
   * followed by eight bytes per member; and a one-byte count of addresses, each consisting of an
   * eight-byte member ID, a two-byte length and the address in UTF-8. Numbers are big-endian.
   *
   * The layout is the same at every level, because the entry that raises the level is written while
   * the old level is in force: an older build must be able to store it, and to truncate it. A first
   * byte above 127 is reserved for other layouts.
   */
  private static final int MEMBERS_MAX = 3 * Configuration.VOTERS_MAX + Configuration.LEARNERS_MAX;

  /** The maximum length of an encoded configuration, in bytes. */
  public static final int BYTES_MAX =
      1 + 5 + MEMBERS_MAX * (8 + 8 + 2 + Configuration.ADDRESS_BYTES_MAX);

  private ConfigurationCodec() {}

  /** Returns whether this release can decode a configuration that begins with the given byte. */
  public static boolean isKnownFormat(byte first) {
    return ClusterLevel.isValid(first);
  }

  /** Encodes a configuration. */
  public static Bytes encode(Configuration configuration) {
    ByteWriter out = new ByteWriter(64).octet(configuration.level());
    write(configuration.voters(), out);
    write(configuration.outgoing(), out);
    write(configuration.learners(), out);
    write(configuration.next(), out);
    out.octet(configuration.addresses().size());
    for (Address address : configuration.addresses()) {
      Bytes text = Bytes.utf8(address.address());
      out.anyLong(address.member()).unsignedShort(text.length()).raw(text);
    }
    return Bytes.wrap(out.written().toArray());
  }

  private static void write(List<Long> members, ByteWriter out) {
    out.octet(members.size());
    members.forEach(out::anyLong);
  }

  /**
   * Decodes a configuration.
   *
   * @throws IllegalArgumentException if the bytes are not exactly one valid configuration
   */
  public static Configuration decode(Bytes bytes) {
    ByteReader in = new ByteReader("a configuration", bytes);
    int level = in.octet("its level");
    if (!ClusterLevel.isValid(level)) {
      throw new MalformedBytesException("unsupported configuration format " + level);
    }
    List<Long> voters = members(in);
    List<Long> outgoing = members(in);
    List<Long> learners = members(in);
    List<Long> next = members(in);
    List<Address> addresses = new ArrayList<>();
    for (int left = in.octet("the number of addresses"); left > 0; left--) {
      long member = in.anyLong("a member");
      int length = in.unsignedShort("the length of an address");
      addresses.add(new Address(member, in.text("an address", length)));
    }
    in.end();
    return new Configuration(voters, outgoing, learners, next, addresses, level);
  }

  private static List<Long> members(ByteReader in) {
    List<Long> members = new ArrayList<>();
    for (int left = in.octet("the number of members"); left > 0; left--) {
      members.add(in.anyLong("a member"));
    }
    return members;
  }
}
