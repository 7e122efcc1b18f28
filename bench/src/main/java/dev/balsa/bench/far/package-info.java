/** Measures clusters whose members are far apart or have slow disks. */
@NullMarked
package dev.balsa.bench.far;

import org.jspecify.annotations.NullMarked;
