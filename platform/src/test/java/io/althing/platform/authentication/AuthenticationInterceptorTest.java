package io.althing.platform.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.althing.platform.SoloServer;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class AuthenticationInterceptorTest {
    private static final GrpcMethodPolicy LOGINS = new GrpcMethodPolicy() {
        @Override
        public boolean isLogin(String method) {
            return true;
        }
    };

    /// Login delays are shared between protocols only if all protocols write an address alike.
    @Test
    void aLoginSeesThePlainIpAddressOfItsClient() {
        var addresses = new ArrayList<String>();
        try (var server = new SoloServer()) {
            new AuthenticationInterceptor(
                            LOGINS, server.member, server.context.authentication("etcd"), InstantSource.system())
                    .interceptCall(new RemoteCall(), new Metadata(), (_, _) -> {
                        addresses.add(AuthenticationInterceptor.clientAddress());
                        return new ServerCall.Listener<>() {};
                    });
        }
        assertThat(addresses).containsExactly("10.0.0.1");
    }

    private static final class RemoteCall extends ServerCall<Empty, Empty> {
        @Override
        public Attributes getAttributes() {
            var remote = new InetSocketAddress(InetAddress.ofLiteral("10.0.0.1"), 40_000);
            return Attributes.newBuilder()
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, remote)
                    .build();
        }

        @Override
        public MethodDescriptor<Empty, Empty> getMethodDescriptor() {
            var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
            return MethodDescriptor.newBuilder(marshaller, marshaller)
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("test.Auth/Login")
                    .build();
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(Empty message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }
    }
}
