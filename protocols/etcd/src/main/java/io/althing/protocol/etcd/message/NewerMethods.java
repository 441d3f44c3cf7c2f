package io.althing.protocol.etcd.message;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;

/// Adds methods of etcd's API that the generated services lack. If their message classes are
/// missing too, `Empty` is used instead, and [NewerFields] accesses the content as unknown fields.
public final class NewerMethods {
    private NewerMethods() {}

    /// Returns the service with one more unary method.
    public static ServerServiceDefinition unary(
            ServerServiceDefinition base, String name, ServerCalls.UnaryMethod<Empty, Empty> handler) {
        Empty message = Empty.getDefaultInstance();
        return with(base, name, MethodType.UNARY, message, message, ServerCalls.asyncUnaryCall(handler));
    }

    /// Returns the service with one more server-streaming method.
    public static <Q extends Message, A extends Message> ServerServiceDefinition serverStreaming(
            ServerServiceDefinition base,
            String name,
            Q request,
            A response,
            ServerCalls.ServerStreamingMethod<Q, A> handler) {
        return with(
                base,
                name,
                MethodType.SERVER_STREAMING,
                request,
                response,
                ServerCalls.asyncServerStreamingCall(handler));
    }

    private static <Q extends Message, A extends Message> ServerServiceDefinition with(
            ServerServiceDefinition base,
            String name,
            MethodType type,
            Q request,
            A response,
            ServerCallHandler<Q, A> handler) {
        String service = base.getServiceDescriptor().getName();
        MethodDescriptor<Q, A> method = MethodDescriptor.<Q, A>newBuilder()
                .setType(type)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, name))
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(service);
        base.getMethods().forEach(each -> descriptor.addMethod(each.getMethodDescriptor()));
        descriptor.addMethod(method);
        ServerServiceDefinition.Builder all = ServerServiceDefinition.builder(descriptor.build());
        base.getMethods().forEach(all::addMethod);
        return all.addMethod(method, handler).build();
    }
}
