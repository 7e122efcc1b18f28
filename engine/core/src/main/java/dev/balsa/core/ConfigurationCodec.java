package dev.balsa.core;

import dev.balsa.core.Configuration.Address;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of a configuration, the same in log entries, snapshots and messages. Decoding is
 * strict: bytes that no version writes are refused.
 */
public final class ConfigurationCodec {
  /*
   * A byte that says which version; then voters, outgoing, learners and next, each as a byte that
   * counts and eight bytes for each member; then a byte that counts addresses, and for each of them
   * eight bytes of member, two of length and the address in UTF-8. Numbers are big-endian.
   */
  /** The format version, which is the first byte of every encoded configuration. */
  public static final int VERSION = 1;

  private static final int MEMBERS_MAX = 3 * Configuration.VOTERS_MAX + Configuration.LEARNERS_MAX;

  /** No encoding is longer, in bytes. */
  public static final int BYTES_MAX =
      1 + 5 + MEMBERS_MAX * (8 + 8 + 2 + Configuration.ADDRESS_BYTES_MAX);

  private ConfigurationCodec() {}

  /** Encodes a configuration. */
  public static Bytes encode(Configuration configuration) {
    ByteWriter out = new ByteWriter(64).octet(VERSION);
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
   * @throws IllegalArgumentException naming the fault, if the bytes are not exactly one
   *     configuration
   */
  public static Configuration decode(Bytes bytes) {
    ByteReader in = new ByteReader("a configuration", bytes);
    int version = in.octet("its version");
    if (version != VERSION) {
      throw new MalformedBytesException(
          "a configuration has format version " + version + ", and this version reads " + VERSION);
    }
    List<Long> voters = members(in);
    List<Long> outgoing = members(in);
    List<Long> learners = members(in);
    List<Long> next = members(in);
    List<Address> addresses = new ArrayList<>();
    for (int left = in.octet("the number of addresses"); left > 0; left--) {
      addresses.add(new Address(in.anyLong("a member"), address(in)));
    }
    in.end();
    return new Configuration(voters, outgoing, learners, next, addresses);
  }

  private static List<Long> members(ByteReader in) {
    List<Long> members = new ArrayList<>();
    for (int left = in.octet("the number of members"); left > 0; left--) {
      members.add(in.anyLong("a member"));
    }
    return members;
  }

  private static String address(ByteReader in) {
    Bytes bytes = in.bytes("an address", in.unsignedShort("the length of an address"));
    String text = bytes.utf8();
    if (!Bytes.utf8(text).equals(bytes)) {
      throw new MalformedBytesException("an address in a configuration is not UTF-8");
    }
    return text;
  }
}
