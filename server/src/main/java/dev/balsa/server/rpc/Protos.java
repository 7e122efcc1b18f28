package dev.balsa.server.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;

/** Converts bytes and pairs between the store and protobuf. */
public final class Protos {
  private Protos() {}

  public static Bytes bytes(ByteString bytes) {
    return bytes.isEmpty() ? Bytes.EMPTY : Bytes.wrap(bytes.toByteArray());
  }

  /** The store's bytes never change, so they need no copy. */
  public static ByteString bytes(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(
        bytes.sharedArray(), bytes.sharedOffset(), bytes.length());
  }

  public static dev.balsa.etcd.kv.KeyValue pair(KeyValue pair) {
    return dev.balsa.etcd.kv.KeyValue.newBuilder()
        .setKey(bytes(pair.key()))
        .setCreateRevision(pair.createRevision())
        .setModRevision(pair.modRevision())
        .setVersion(pair.version())
        .setValue(bytes(pair.value()))
        .setLease(pair.lease())
        .build();
  }
}
