/** Detection of diverged member states by comparing hashes. */
@NullMarked
package dev.balsa.node.divergence;

import org.jspecify.annotations.NullMarked;
