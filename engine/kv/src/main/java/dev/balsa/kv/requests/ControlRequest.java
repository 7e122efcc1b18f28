package dev.balsa.kv.requests;

/** A request that names no key: it concerns history, leases, alarms, users or members. */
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
