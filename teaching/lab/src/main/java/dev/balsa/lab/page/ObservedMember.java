package dev.balsa.lab.page;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * A member of an observed cluster.
 *
 * @param id the member ID, without the part that identifies a replaced data directory
 * @param name the display name
 * @param address its peer address
 * @param isLearner whether it replicates the log without voting
 * @param client its client address, or null if that is unknown
 */
public record ObservedMember(
    long id, String name, String address, boolean isLearner, @Nullable InetSocketAddress client) {}
