package io.althing.protocol.etcd;

import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.CoalescingBufferAllocator;
import io.althing.platform.grpc.CoalescingMarshaller;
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

/// Implements the gRPC service `etcdserverpb.Watch`. It creates one [EtcdWatchStream] for each
/// call.
final class WatchService {
    /// Responses are batched up to this size, which is the size of an HTTP/2 frame.
    private static final int JOINED_BYTES = 16 << 10;

    private final ProtocolContext context;
    private final WatchResponses responses;
    private final long progressMillis;

    WatchService(ProtocolContext context, EtcdOptions options) {
        this.context = context;
        this.responses = new WatchResponses(context.member(), options);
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
                        context.watchExecutor(),
                        stream -> new StreamWatchers(context, responses, progressMillis, stream)))
                .startCall(call, headers);
    }
}
