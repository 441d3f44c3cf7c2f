package io.althing.protocol.etcd;

import io.althing.platform.usage.UsageInterceptor;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;

/// Marks `DeleteRange` calls as blocking, so that they wait longer for the user's rate limit
/// instead of being rejected. `etcdctl lock` and Go's `concurrency.Mutex` unlock by deleting their
/// key, and do not retry.
final class BlockingDeletions {
    private static final String DELETE = KVGrpc.getDeleteRangeMethod().getFullMethodName();

    private BlockingDeletions() {}

    /// Returns a copy of the service in which `DeleteRange` is marked as blocking. Other methods
    /// are unchanged.
    static ServerServiceDefinition install(ServerServiceDefinition service) {
        var result = ServerServiceDefinition.builder(service.getServiceDescriptor());
        for (var method : service.getMethods()) {
            result.addMethod(marking(method));
        }
        return result.build();
    }

    private static <Q, A> ServerMethodDefinition<Q, A> marking(ServerMethodDefinition<Q, A> method) {
        if (!method.getMethodDescriptor().getFullMethodName().equals(DELETE)) {
            return method;
        }
        return method.withServerCallHandler((call, headers) -> {
            UsageInterceptor.currentMeter().markBlocking();
            return method.getServerCallHandler().startCall(call, headers);
        });
    }
}
