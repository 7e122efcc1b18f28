package dev.balsa.cli;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import java.math.BigInteger;
import java.util.Arrays;

/** Deletes ranges that may be too large for one request. */
public final class RangeDeletion {
  /** A part of the error for a write that exceeds the memory quota. */
  public static final String WRITE_TOO_LARGE = "changes or returns too much data";

  private RangeDeletion() {}

  /**
   * Deletes a range, in parts if it exceeds the memory quota, and returns the last revision.
   *
   * @param end the exclusive end, which must be greater than the key
   */
  public static long deleteRange(EtcdClient client, ByteString key, ByteString end) {
    try {
      var request = DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(end).build();
      return client.call(Rpc.DELETE_RANGE, request).getHeader().getRevision();
    } catch (ClientException e) {
      if (!e.reason().contains(WRITE_TOO_LARGE)) {
        throw e;
      }
    }
    int length = Math.max(key.size(), end.size()) + 1;
    String digits = number(key, length).add(number(end, length)).shiftRight(1).toString(16);
    ByteString middle = ByteString.fromHex("0".repeat(2 * length - digits.length()) + digits);
    deleteRange(client, key, middle);
    return deleteRange(client, middle, end);
  }

  private static BigInteger number(ByteString key, int length) {
    return new BigInteger(1, Arrays.copyOf(key.toByteArray(), length));
  }
}
