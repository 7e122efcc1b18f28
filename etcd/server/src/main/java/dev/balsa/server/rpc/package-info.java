/** What the services of etcd's API see of a call, whether it came as gRPC or as JSON. */
@NullMarked
package dev.balsa.server.rpc;

import org.jspecify.annotations.NullMarked;
