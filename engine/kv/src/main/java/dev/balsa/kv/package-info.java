/**
 * The key-value state machine with etcd's semantics: revisions, transactions, leases, watches,
 * users and roles. The state is held in persistent ordered trees, so a reference to the root is a
 * snapshot. This package is independent of any wire protocol.
 */
@NullMarked
package dev.balsa.kv;

import org.jspecify.annotations.NullMarked;
