package dev.balsa.server.transport;

import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.limits.FairQuota;
import dev.balsa.server.rpc.RequestFields;

/**
 * The limits that all gateway calls share.
 *
 * @param reader parses requests and limits their nesting depth
 * @param bodies the quota that parsed requests are charged to
 */
public record JsonLimits(
    ProtoJson reader, RequestFields fields, FairQuota bodies, ClientLimits clients) {}
