/** The parts of {@link dev.balsa.kv.LeaderDuties}. */
@NullMarked
package dev.balsa.kv.duties;

import org.jspecify.annotations.NullMarked;
