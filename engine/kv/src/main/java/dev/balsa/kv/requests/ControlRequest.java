package dev.balsa.kv.requests;

/** A request that concerns history, leases, alarms, users or members rather than specific keys. */
public sealed interface ControlRequest extends Request
    permits CompactionRequest,
        LeaseGrantRequest,
        LeaseRevokeRequest,
        LeaseRenewRequest,
        TickRequest,
        AlarmRequest,
        RestoreRequest,
        AuthRequest,
        QuotaRequest,
        MemberAttributesRequest {}
