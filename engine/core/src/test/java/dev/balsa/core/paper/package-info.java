/**
 * One class per section of the Raft paper and the dissertation, with one test per normative
 * statement.
 */
@NullMarked
package dev.balsa.core.paper;

import org.jspecify.annotations.NullMarked;
