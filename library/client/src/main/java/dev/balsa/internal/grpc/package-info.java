/** Connects the library to a Balsa or etcd cluster over gRPC. Start with {@code Balsa.connect}. */
@NullMarked
package dev.balsa.internal.grpc;

import org.jspecify.annotations.NullMarked;
