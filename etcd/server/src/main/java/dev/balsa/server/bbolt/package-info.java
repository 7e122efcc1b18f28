/** Reads and writes files of bbolt, the B+tree in which etcd stores and sends its data. */
@NullMarked
package dev.balsa.server.bbolt;

import org.jspecify.annotations.NullMarked;
