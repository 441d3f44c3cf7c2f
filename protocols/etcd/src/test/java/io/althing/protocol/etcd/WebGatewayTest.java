package io.althing.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.gateway.JsonGateway;
import io.althing.store.memory.HeapShare;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Calls in the format of gRPC-Web: frames with a byte for their kind and a length of four bytes.
class WebGatewayTest {
    private static final String PUT = "etcdserverpb.KV/Put";

    private final SoloMember member = new SoloMember();
    private final ProtocolContext protocols =
            new ProtocolContext(member, TestOptions.of(16 << 20, 64 << 20, Duration.ofMillis(300)));
    private final EtcdProtocol etcd = new EtcdProtocol(
            protocols, new EtcdOptions("3.6.14", 1_572_864, 128, 1, Duration.ofMinutes(10), 5000), member.temporary);
    private final JsonGateway gateway = new JsonGateway(
            etcd.services(), etcd.jsonRoutes(), member.condition().memory());

    @AfterEach
    void close() {
        gateway.close();
        etcd.close();
        protocols.close();
        member.close();
    }

    private static byte[] frame(byte[] message) {
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }

    private static byte[] put(String key) {
        return frame(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .build()
                .toByteArray());
    }

    private ByteBuffer call(String method, Map<String, String> headers, byte[] body) throws Exception {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        gateway.web().open(method, headers.entrySet(), "127.0.0.1", body, (response, sent) -> {
            sent.run();
            answer.complete(response);
        });
        return ByteBuffer.wrap(answer.get(20, TimeUnit.SECONDS));
    }

    /// Returns the trailers of a response without a message.
    private String failure(String method, Map<String, String> headers, byte[] body) throws Exception {
        ByteBuffer response = call(method, headers, body);
        assertThat(response.get()).isEqualTo((byte) 0x80);
        return text(response);
    }

    private static String text(ByteBuffer frame) {
        assertThat(frame.getInt()).isEqualTo(frame.remaining());
        return StandardCharsets.US_ASCII.decode(frame).toString();
    }

    private static PutResponse message(ByteBuffer response) throws InvalidProtocolBufferException {
        assertThat(response.get()).isZero();
        byte[] message = new byte[response.getInt()];
        response.get(message);
        return PutResponse.parseFrom(message);
    }

    @Test
    void aResponseIsAMessageAndTheStatus() throws Exception {
        ByteBuffer response = call(PUT, Map.of("content-type", "application/grpc-web+proto"), put("k"));
        assertThat(message(response).getHeader().getRevision()).isEqualTo(2);
        assertThat(response.get()).isEqualTo((byte) 0x80);
        assertThat(text(response)).isEqualTo("grpc-status: 0\r\n");
        // The in-process call ends on another thread.
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (member.memory(HeapShare.ANSWERS).heldBytes() > 0 && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(100_000);
        }
        assertThat(member.memory(HeapShare.ANSWERS).heldBytes()).isZero();
    }

    @Test
    void anErrorHasTheTextOfGrpcClients() throws Exception {
        assertThat(failure(PUT, Map.of(), put("")))
                .isEqualTo("grpc-status: 3\r\ngrpc-message: etcdserver%3A%20key%20is%20not%20provided\r\n");
    }

    @Test
    void theTokenIsReadFromTheHeaders() throws Exception {
        AuthUserAddRequest root =
                AuthUserAddRequest.newBuilder().setName("root").setPassword("p").build();
        AuthUserGrantRoleRequest role = AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build();
        call("etcdserverpb.Auth/UserAdd", Map.of(), frame(root.toByteArray()));
        call("etcdserverpb.Auth/UserGrantRole", Map.of(), frame(role.toByteArray()));
        call("etcdserverpb.Auth/AuthEnable", Map.of(), frame(new byte[0]));
        assertThat(failure(PUT, Map.of(), put("k"))).contains("user%20name%20is%20empty");
        for (String header : List.of("token", "authorization")) {
            assertThat(failure(PUT, Map.of(header, "wrong"), put("k"))).startsWith("grpc-status: 16\r\n");
        }
    }

    @Test
    void whatCannotBeCalledIsRefused() throws Exception {
        assertThat(failure("etcdserverpb.KV/Nothing", Map.of(), put("k")))
                .startsWith("grpc-status: 12\r\ngrpc-message: there%20is%20no%20method");
        assertThat(failure("etcdserverpb.Watch/Watch", Map.of(), put("k")))
                .startsWith("grpc-status: 12\r\n")
                .contains("HTTP%2F2");
        for (byte[] body : List.of(new byte[0], new byte[] {0, 0, 0, 0, 9, 1}, new byte[] {1, 0, 0, 0, 0})) {
            assertThat(failure(PUT, Map.of(), body)).startsWith("grpc-status: 3\r\n");
        }
    }
}
