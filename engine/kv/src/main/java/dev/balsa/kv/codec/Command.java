package dev.balsa.kv.codec;

import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.Request;

/**
 * A request as stored in the log, with the limits of the member that received it. The limits are
 * included because members may be configured differently but must compute the same response.
 *
 * @param level the cluster level whose format and behavior apply; see {@code Commands}
 * @param storeBytesMax see {@code StoreLimits.storeBytesMax()}
 * @param responseBytesMax see {@code StoreLimits.responseBytesMax()}
 * @param visitedKeysMax see {@code StoreLimits.visitedKeysMax()}
 * @param historyBytesMax see {@code StoreLimits.historyBytesMax()}
 * @param memoryQuotaBytes see {@code StoreLimits.memoryQuotaBytes()}
 * @param waiterId the ID of the {@code ResponseWaiters.Waiter} that receives a large response,
 *     which {@code responseBytesMax} then does not limit; or 0
 * @param caller the requester's credentials
 * @param origin the connection on which the request arrived
 * @param request the request
 */
public record Command(
    int level,
    long storeBytesMax,
    long responseBytesMax,
    long visitedKeysMax,
    long historyBytesMax,
    long memoryQuotaBytes,
    long waiterId,
    Caller caller,
    Origin origin,
    Request request) {}
