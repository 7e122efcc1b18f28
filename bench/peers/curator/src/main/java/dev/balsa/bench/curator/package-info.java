/** Compares Balsa's recipes with those of Apache Curator on ZooKeeper. */
@NullMarked
package dev.balsa.bench.curator;

import org.jspecify.annotations.NullMarked;
