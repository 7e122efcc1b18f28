/** Checks Raft's safety properties for the simulator, the lesson and the students' own code. */
@NullMarked
package dev.balsa.core.safety;

import org.jspecify.annotations.NullMarked;
