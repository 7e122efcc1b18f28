/** The interface between the recipes and a cluster, which is either embedded or remote. */
@NullMarked
package dev.balsa.internal.backend;

import org.jspecify.annotations.NullMarked;
