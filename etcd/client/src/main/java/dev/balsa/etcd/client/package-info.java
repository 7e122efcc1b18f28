/**
 * A gRPC client for Balsa and etcd. Start with {@link dev.balsa.etcd.client.EtcdClient}; {@link
 * dev.balsa.etcd.client.Rpc} lists the methods.
 */
@NullMarked
package dev.balsa.etcd.client;

import org.jspecify.annotations.NullMarked;
