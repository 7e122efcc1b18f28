/** Members that are the pods of a Kubernetes StatefulSet. */
@NullMarked
package dev.balsa.internal.kubernetes;

import org.jspecify.annotations.NullMarked;
