package io.althing.protocol.etcd;

import io.althing.node.Member;
import io.althing.platform.grpc.CoalescingBufferAllocator;
import io.althing.platform.grpc.CoalescingMarshaller;
import io.althing.platform.read.Revocations;
import io.althing.platform.usage.UserMeters;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/// Implements the gRPC service `etcdserverpb.Watch`. It creates one [EtcdWatchStream] for each
/// call.
final class WatchService {
    /// Responses are batched up to this size, which is the size of an HTTP/2 frame.
    private static final int JOINED_BYTES = 16 << 10;

    private final Member member;
    private final UserMeters userMeters;
    private final Executor executor;
    private final ScheduledExecutorService timers;
    private final WatchResponses responses;
    private final long progressMillis;
    private final Revocations revocations;

    /// @param executor runs the streams, each on one thread at a time
    WatchService(
            Member member,
            UserMeters userMeters,
            EtcdOptions options,
            Executor executor,
            ScheduledExecutorService timers,
            Revocations revocations) {
        this.revocations = revocations;
        this.member = member;
        this.userMeters = userMeters;
        this.executor = executor;
        this.timers = timers;
        this.responses = new WatchResponses(member, options);
        this.progressMillis = options.progressInterval().toMillis();
    }

    ServerServiceDefinition definition() {
        MethodDescriptor<WatchRequest, List<WatchResponse>> method = WatchGrpc.getWatchMethod().toBuilder(
                        ProtoUtils.marshaller(WatchRequest.getDefaultInstance()),
                        new CoalescingMarshaller<>(WatchResponse.getDefaultInstance()))
                .build();
        return ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
                .addMethod(method, this::watch)
                .build();
    }

    private ServerCall.Listener<WatchRequest> watch(
            ServerCall<WatchRequest, List<WatchResponse>> call, Metadata headers) {
        int joinedBytes = CoalescingBufferAllocator.areUsed(call.getAttributes()) ? JOINED_BYTES : 0;
        return ServerCalls.<WatchRequest, List<WatchResponse>>asyncBidiStreamingCall(out -> new EtcdWatchStream(
                        (ServerCallStreamObserver<List<WatchResponse>>) out,
                        joinedBytes,
                        executor,
                        stream -> new StreamWatchers(
                                member,
                                userMeters.watchCounter(),
                                responses,
                                timers,
                                progressMillis,
                                revocations,
                                stream)))
                .startCall(call, headers);
    }
}
