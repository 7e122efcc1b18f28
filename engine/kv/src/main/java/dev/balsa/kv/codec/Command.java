package dev.balsa.kv.codec;

import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.Request;

/**
 * A request as stored in the log, with the limits of the member that received it. The limits are
 * included because members may be configured differently but must compute the same response.
 *
 * @param level the cluster level whose format and behavior apply; see {@link dev.balsa.kv.Commands}
 * @param storeBytesMax see {@link dev.balsa.kv.StoreLimits#storeBytesMax()}
 * @param responseBytesMax see {@link dev.balsa.kv.StoreLimits#responseBytesMax()}
 * @param visitedKeysMax see {@link dev.balsa.kv.StoreLimits#visitedKeysMax()}
 * @param historyBytesMax see {@link dev.balsa.kv.StoreLimits#historyBytesMax()}
 * @param memoryQuotaBytes see {@link dev.balsa.kv.StoreLimits#memoryQuotaBytes()}
 * @param waiterId the ID of the {@link dev.balsa.kv.ResponseWaiters.Waiter} that receives a large
 *     response, which {@code responseBytesMax} then does not limit; or 0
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
