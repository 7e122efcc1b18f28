package dev.balsa.log.directory;

import dev.balsa.core.Check;
import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.log.disk.Checksum;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one slot of an {@link IdentityFile}.
 *
 * @param level the cluster level, which is also the format version of the slot
 * @param generation incremented on each write; the slot with the higher generation is current
 * @param initialVoters the initial voters of the cluster; empty if this member joined later
 * @param startedWith the members configured at the last start
 * @param logCreated whether a log was created and must therefore exist
 * @param fencedDirectory why this directory is fenced, or null if it is not
 * @param peers the known peers, oldest first
 * @param aliases see {@link Bootstrap#aliases}
 */
@RecordBuilder
record IdentitySlot(
    int level,
    long generation,
    Identity identity,
    List<Long> initialVoters,
    List<Address> startedWith,
    boolean logCreated,
    @Nullable FencedDirectory fencedDirectory,
    List<KnownPeer> peers,
    List<Long> aliases)
    implements IdentitySlotBuilder.With {
  /*
   * Layout, big-endian: 0 "BALSAIDT", 8 checksum of the rest, 12 level, 16 generation, 24
   * cluster, 32 bootstrap, 40 member, 48 directory, 56 boot counter, 64 log created (1 or 0), 72
   * fencing cause or 0, 80 fencing peer, 88 five length-prefixed lists: initial voters; members at
   * the last start (ID, address length, address); incarnations, newest first; peers (member,
   * directory, boot counter, incarnation); aliases. The rest is zero. The first 16 bytes have the
   * same meaning at every level.
   */
  static final int BYTES = 4096;

  private static final int HEADER_BYTES = 16;

  /** Leaves room to increment a counter. */
  private static final long COUNTER_MAX = Long.MAX_VALUE / 2;

  static final long MAGIC = 0x42414c5341494454L;

  IdentitySlot {
    initialVoters = List.copyOf(initialVoters);
    startedWith = List.copyOf(startedWith);
    peers = List.copyOf(peers);
    aliases = List.copyOf(aliases);
  }

  ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putLong(MAGIC).putInt(0).putInt(level).putLong(generation);
    bytes.putLong(identity.clusterId()).putLong(identity.bootstrapId());
    bytes.putLong(identity.memberId()).putLong(identity.directoryId());
    bytes.putLong(identity.bootCounter()).putLong(logCreated ? 1 : 0);
    bytes.putLong(fencedDirectory == null ? 0 : fencedDirectory.cause().number());
    bytes.putLong(fencedDirectory == null ? 0 : fencedDirectory.by());
    put(bytes, initialVoters, bytes::putLong);
    put(
        bytes,
        startedWith,
        member -> {
          byte[] text = member.address().getBytes(StandardCharsets.UTF_8);
          bytes.putLong(member.member()).putLong(text.length).put(text);
        });
    put(bytes, identity.incarnations(), bytes::putLong);
    put(
        bytes,
        peers,
        peer -> {
          bytes.putLong(peer.memberId()).putLong(peer.directoryId());
          bytes.putLong(peer.bootCounter()).putLong(peer.incarnation());
        });
    put(bytes, aliases, bytes::putLong);
    bytes.clear();
    return bytes.putInt(8, new Checksum(0, 0).of(bytes, 12, BYTES));
  }

  private static <T> void put(ByteBuffer bytes, List<T> all, Consumer<T> one) {
    bytes.putLong(all.size());
    all.forEach(one);
  }

  /** Returns the level of a slot, or 0 if it is corrupt. */
  static long levelOf(ByteBuffer bytes) {
    int size = bytes.capacity();
    boolean whole =
        size >= HEADER_BYTES
            && bytes.getLong(0) == MAGIC
            && bytes.getInt(8) == new Checksum(0, 0).of(bytes, 12, size);
    return whole ? Integer.toUnsignedLong(bytes.getInt(12)) : 0;
  }

  /** Decodes a slot of a supported level, or returns null if its values are impossible. */
  static @Nullable IdentitySlot decode(ByteBuffer bytes) {
    try {
      return read(bytes.position(HEADER_BYTES));
    } catch (IllegalArgumentException | BufferUnderflowException malformed) {
      return null;
    }
  }

  private static IdentitySlot read(ByteBuffer bytes) {
    long generation = upTo(COUNTER_MAX, bytes);
    long cluster = bytes.getLong();
    long bootstrap = bytes.getLong();
    long member = bytes.getLong();
    long directory = bytes.getLong();
    long bootCounter = upTo(COUNTER_MAX, bytes);
    boolean logMade = bytes.getLong() != 0;
    long cause = bytes.getLong();
    long by = bytes.getLong();
    List<Long> voters = list(Configuration.VOTERS_MAX, bytes, bytes::getLong);
    List<Address> startedWith = list(BYTES, bytes, () -> address(bytes));
    List<Long> incarnations = list(Identity.INCARNATIONS_MAX, bytes, bytes::getLong);
    List<KnownPeer> peers =
        list(
            KnownPeer.MAX,
            bytes,
            () ->
                new KnownPeer(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
    List<Long> aliases = list(Configuration.VOTERS_MAX, bytes, bytes::getLong);
    return new IdentitySlot(
        bytes.getInt(12),
        generation,
        new Identity(cluster, member, directory, bootCounter, incarnations, bootstrap),
        new Bootstrap(bootstrap, voters).voters(),
        startedWith,
        logMade,
        cause == 0 ? null : new FencedDirectory(FencedDirectory.Cause.of(cause), by),
        peers,
        aliases);
  }

  private static Address address(ByteBuffer bytes) {
    long member = bytes.getLong();
    byte[] text = new byte[(int) upTo(Configuration.ADDRESS_BYTES_MAX, bytes)];
    bytes.get(text);
    return new Address(member, new String(text, StandardCharsets.UTF_8));
  }

  private static <T> List<T> list(int sizeMax, ByteBuffer bytes, Supplier<T> element) {
    List<T> all = new ArrayList<>();
    for (long left = upTo(sizeMax, bytes); left > 0; left--) {
      all.add(element.get());
    }
    return all;
  }

  private static long upTo(long max, ByteBuffer bytes) {
    long value = bytes.getLong();
    Check.range("a number in the identity file", value, 0, max);
    return value;
  }
}
