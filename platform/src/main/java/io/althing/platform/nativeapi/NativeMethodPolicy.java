package io.althing.platform.nativeapi;

import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.AuditGrpc;
import io.althing.platform.feature.NativeService;
import io.althing.platform.grpc.GrpcMethodPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Which checks apply to the methods of the native services.
final class NativeMethodPolicy implements GrpcMethodPolicy {
    private final Set<String> audited = new HashSet<>();
    private final Set<String> blocking = new HashSet<>();

    NativeMethodPolicy(List<NativeService> services) {
        for (NativeService service : services) {
            audited.addAll(service.audited());
            blocking.addAll(service.blocking());
        }
    }

    @Override
    public boolean isAudited(String method) {
        return audited.contains(method);
    }

    /// Operators look at a cluster while its members start.
    @Override
    public boolean isAllowedBeforeModules(String method) {
        return method.startsWith(ActivityGrpc.SERVICE_NAME + "/") || method.startsWith(AuditGrpc.SERVICE_NAME + "/");
    }

    @Override
    public boolean isBlocking(String method) {
        return blocking.contains(method);
    }
}
