package dev.balsa.server.migration.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The numbers of bbolt's file format, version 2. */
final class BboltFormat {
  /*
   * All numbers are little-endian. A node takes one or more pages. It begins with 0 the number of
   * its first page, 8 flags (2 bytes), 10 count (2 bytes), 12 further pages. Elements of 16 bytes
   * follow, then the keys and values.
   *
   * Element of a leaf: 0 flags, 4 offset of the key from this element, 8 length of the key, 12
   * length of the value. Element of a branch: 0 offset, 4 length of the key, 8 page of the child.
   *
   * A bucket is a value: 0 page of its root, 8 a sequence number. If the page is 0, a leaf follows
   * in the value.
   *
   * Pages 0 and 1 are meta pages: 16 magic, 20 version, 24 page size, 28 flags, 32 the bucket of all
   * buckets, 48 page of the free list, 56 pages in use, 64 transaction, 72 checksum.
   */
  static final int HEAD_BYTES = 16;
  static final int ELEMENT_BYTES = 16;
  static final int BUCKET_BYTES = 16;
  static final int META_BYTES = 80;

  static final short BRANCH = 1;
  static final short LEAF = 2;
  static final short META = 4;
  static final short FREE_LIST = 0x10;

  /** The flag of a leaf's element whose value is a bucket. */
  static final int IS_BUCKET = 1;

  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;

  private BboltFormat() {}

  static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** FNV-1a with 64 bits, over the fields of a meta page. */
  static long checksum(ByteBuffer meta) {
    long hash = 0xcbf29ce484222325L;
    for (int at = HEAD_BYTES; at < META_BYTES - Long.BYTES; at++) {
      hash = (hash ^ (meta.get(at) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
