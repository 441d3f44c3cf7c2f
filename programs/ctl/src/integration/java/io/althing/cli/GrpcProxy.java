package io.althing.cli;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.ConsumeResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;

/// Forwards gRPC calls, including streams, to a member.
final class GrpcProxy extends MessageProxy {
    /// A message without fields keeps all that it parses as unknown fields.
    private static final MethodDescriptor.Marshaller<Empty> ANY = ProtoUtils.marshaller(Empty.getDefaultInstance());

    private final MethodDescriptor<? extends Message, ? extends Message> method;
    private final ManagedChannel member;
    private final Server server;

    /// Null while the calls of the method are forwarded.
    private volatile Message replayed;

    GrpcProxy(URI member, MethodDescriptor<? extends Message, ? extends Message> method) throws IOException {
        this.method = method;
        this.member = Grpc.newChannelBuilder(member.getAuthority(), InsecureChannelCredentials.create())
                .build();
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
                        var any = MethodDescriptor.newBuilder(ANY, ANY)
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .setFullMethodName(name)
                                .build();
                        return ServerMethodDefinition.create(any, GrpcProxy.this::start);
                    }
                })
                .build()
                .start();
    }

    @Override
    String endpoint() {
        return "http://127.0.0.1:" + server.getPort();
    }

    /// Gives each later call of the method this one response, without asking the member.
    void replay(Message response) {
        replayed = response;
    }

    private ServerCall.Listener<Empty> start(ServerCall<Empty, Empty> call, Metadata headers) {
        boolean isTraced = call.getMethodDescriptor().getFullMethodName().equals(method.getFullMethodName());
        call.request(Integer.MAX_VALUE);
        call.sendHeaders(new Metadata());
        if (!isTraced || replayed == null) {
            return forward(call, headers, isTraced);
        }
        call.sendMessage(ANY.parse(pass(replayed).toByteString().newInput()));
        if (method.getType().serverSendsOneMessage()) {
            call.close(Status.OK, new Metadata());
        }
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Empty request) {
                // A consumer that is closed waits for this.
                Object parsed = method.parseRequest(request.toByteString().newInput());
                if (parsed instanceof ConsumeRequest consume && consume.getMoreMessages() < 0) {
                    var confirmation = ConsumeResponse.newBuilder().setConfirmedWithdrawals(1);
                    call.sendMessage(
                            ANY.parse(confirmation.build().toByteString().newInput()));
                }
            }
        };
    }

    private ServerCall.Listener<Empty> forward(ServerCall<Empty, Empty> call, Metadata headers, boolean isTraced) {
        ClientCall<Empty, Empty> forwarded = member.newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
        forwarded.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Empty response) {
                        if (isTraced) {
                            responses.add(
                                    method.parseResponse(response.toByteString().newInput()));
                        }
                        call.sendMessage(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        call.close(status, trailers);
                    }
                },
                headers);
        forwarded.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Empty request) {
                if (isTraced) {
                    requests.add(method.parseRequest(request.toByteString().newInput()));
                }
                forwarded.sendMessage(request);
            }

            @Override
            public void onHalfClose() {
                forwarded.halfClose();
            }

            @Override
            public void onCancel() {
                forwarded.cancel("the client has cancelled", null);
            }
        };
    }

    @Override
    public void close() {
        server.shutdownNow();
        member.shutdownNow();
    }
}
