/** Compares Balsa's lock and counter with those of Apache Curator on ZooKeeper. */
@NullMarked
package dev.balsa.bench.curator;

import org.jspecify.annotations.NullMarked;
