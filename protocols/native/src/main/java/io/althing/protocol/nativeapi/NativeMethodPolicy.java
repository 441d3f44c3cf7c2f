package io.althing.protocol.nativeapi;

import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.AuditGrpc;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.MembersGrpc;
import io.althing.platform.grpc.GrpcMethodPolicy;
import java.util.Set;

/// Which checks apply to the methods of the native services.
final class NativeMethodPolicy implements GrpcMethodPolicy {
    private static final String MEMBERS = MembersGrpc.SERVICE_NAME + "/";

    /// All, because canaries are chosen by the clients' addresses.
    private static final String CONFIGS = ConfigsGrpc.SERVICE_NAME + "/";

    /// Subscriptions change nothing, but operators want to know their clients' addresses.
    private static final Set<String> AUDITED = Set.of(
            "althing.v1.Locks/ForceRelease",
            "althing.v1.Znodes/Write",
            "althing.v1.Znodes/BeginImport",
            "althing.v1.Services/Subscribe",
            "althing.v1.Transactions/Decide",
            "althing.v1.Transactions/Retry",
            "althing.v1.Transactions/Resolve",
            "althing.v1.Messaging/SaveTopic",
            "althing.v1.Messaging/DeleteTopic",
            "althing.v1.Messaging/SaveGroup",
            "althing.v1.Messaging/DeleteGroup",
            "althing.v1.Messaging/Seek",
            "althing.v1.Messaging/ReplayDeadLetters");

    private static final Set<String> BLOCKING = Set.of(
            "althing.v1.Locks/Acquire",
            "althing.v1.Locks/Await",
            "althing.v1.Counters/Await",
            "althing.v1.Services/Drain",
            "althing.v1.Transactions/Get",
            "althing.v1.Messaging/Take",
            "althing.v1.Messaging/Fetch",
            "althing.v1.Datacenters/ReadRegistry");

    @Override
    public boolean isAudited(String method) {
        return method.startsWith(MEMBERS) || method.startsWith(CONFIGS) || AUDITED.contains(method);
    }

    /// Operators look at a cluster while its members start.
    @Override
    public boolean isAllowedBeforeModules(String method) {
        return method.startsWith(ActivityGrpc.SERVICE_NAME + "/") || method.startsWith(AuditGrpc.SERVICE_NAME + "/");
    }

    @Override
    public boolean isBlocking(String method) {
        return BLOCKING.contains(method);
    }
}
