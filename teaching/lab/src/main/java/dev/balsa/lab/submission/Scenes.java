package dev.balsa.lab.submission;

import dev.balsa.lab.replay.Moment;
import dev.balsa.lab.replay.Moment.Ended;
import dev.balsa.lab.replay.Moment.Leads;
import dev.balsa.lab.replay.Moment.Started;
import org.jspecify.annotations.Nullable;

/**
 * The moments that show the steps; those are null that were not found.
 *
 * @param leads the first leader begins
 * @param first its value is committed on all nodes
 * @param ends the leader ends
 * @param successor another node leads
 * @param second its value is committed on all others
 * @param returns the first leader starts again
 * @param caughtUp it has the second value
 */
public record Scenes(
    @Nullable Leads leads,
    @Nullable Moment first,
    @Nullable Ended ends,
    @Nullable Leads successor,
    @Nullable Moment second,
    @Nullable Started returns,
    @Nullable Moment caughtUp) {}
