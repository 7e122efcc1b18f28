package dev.balsa.server.transport;

import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.limits.FairQuota;
import dev.balsa.server.rpc.RequestFields;

/**
 * The limits that all calls of the gateway share.
 *
 * @param reader parses requests, and limits their nesting
 * @param bodies the quota against which parsed requests count
 */
public record JsonLimits(
    ProtoJson reader, RequestFields fields, FairQuota bodies, ClientLimits clients) {}
