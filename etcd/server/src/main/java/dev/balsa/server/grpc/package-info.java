/** Serves the methods of etcd's API with grpc-java, on connections of the client port. */
@NullMarked
package dev.balsa.server.grpc;

import org.jspecify.annotations.NullMarked;
