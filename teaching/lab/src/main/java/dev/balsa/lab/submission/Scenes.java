package dev.balsa.lab.submission;

import dev.balsa.lab.transcript.Moment;
import dev.balsa.lab.transcript.Moment.Elected;
import dev.balsa.lab.transcript.Moment.Exited;
import dev.balsa.lab.transcript.Moment.Started;
import org.jspecify.annotations.Nullable;

/**
 * The moments that demonstrate the steps. Each is null if it was not found.
 *
 * @param leads the election of the first leader
 * @param first the commit of the first value on all nodes
 * @param ends the exit of the leader
 * @param successor the election of another node
 * @param second the commit of the second value on all remaining nodes
 * @param returns the restart of the old leader
 * @param caughtUp the commit of the second value on the old leader
 */
public record Scenes(
    @Nullable Elected leads,
    @Nullable Moment first,
    @Nullable Exited ends,
    @Nullable Elected successor,
    @Nullable Moment second,
    @Nullable Started returns,
    @Nullable Moment caughtUp) {}
