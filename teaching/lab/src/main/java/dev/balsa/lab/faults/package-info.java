/** Faults on real processes of {@code balsa etcd}, and the judges of what their clients saw. */
@NullMarked
package dev.balsa.lab.faults;

import org.jspecify.annotations.NullMarked;
