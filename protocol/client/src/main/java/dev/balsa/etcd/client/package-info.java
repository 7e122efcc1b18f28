/**
 * A gRPC client for Balsa and etcd. Start with {@link dev.balsa.etcd.client.EtcdClient}; {@link
 * dev.balsa.etcd.client.Rpc} and {@link dev.balsa.etcd.client.AdminRpc} list the methods.
 */
@NullMarked
package dev.balsa.etcd.client;

import org.jspecify.annotations.NullMarked;
