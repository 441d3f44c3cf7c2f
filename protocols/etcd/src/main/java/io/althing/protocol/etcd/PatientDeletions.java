package io.althing.protocol.etcd;

import io.althing.platform.usage.UsageInterceptor;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;

/// Lets the response to a deletion wait longer for its user's rate, where another request would be refused.
/// `etcdctl lock` and Go's `concurrency.Mutex` unlock by deleting their key, and do not try again.
final class PatientDeletions {
    private static final String DELETE = KVGrpc.getDeleteRangeMethod().getFullMethodName();

    private PatientDeletions() {}

    /// Returns the service with this in front of its deletions. Other methods do not pass it.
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
