package io.althing.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class WebFormatTest {
    private static final PutResponse MESSAGE = PutResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(7))
            .build();

    private static byte[] content(String trailers) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(WebFormat.frame(MESSAGE.toByteArray()));
        byte[] last = WebFormat.frame(trailers.getBytes(StandardCharsets.US_ASCII));
        last[0] = (byte) 0x80;
        out.writeBytes(last);
        return out.toByteArray();
    }

    private static WebFormat.Head head(String text) throws IOException {
        return WebFormat.readHead(new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII)));
    }

    @Test
    void aResponseHasAMessageAStatusAndTrailers() throws IOException {
        byte[] content = content("grpc-status: 14\r\ngrpc-message: 50%25 a+b \r\nAlthing-Leader: http://m1:2379\r\n"
                + "grpc-status-details-bin: AAAA\r\n");
        WebFormat.Response<PutResponse> decoded = WebFormat.response(content, KVGrpc.getPutMethod());
        assertThat(decoded.message()).isEqualTo(MESSAGE);
        assertThat(decoded.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(decoded.status().getDescription()).isEqualTo("50% a+b");
        assertThat(decoded.trailers().get(MemberSelector.LEADER)).isEqualTo("http://m1:2379");
    }

    /// A member that stops while it responds must not look like one that has confirmed a write.
    @Test
    void everyPartOfAResponseIsAFailure() throws IOException {
        byte[] whole = content("grpc-status: 0\r\n");
        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> WebFormat.response(part, KVGrpc.getPutMethod()))
                    .as("the first %d bytes", length)
                    .isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> head("HTTP/1.1 200 OK\r\nContent-Le")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> head("SSH-2.0-OpenSSH\r\n\r\n")).hasMessageContaining("not one of HTTP/1.1");
    }

    @Test
    void theHeadTellsWhetherTheRequestWasProcessed() throws IOException {
        assertThat(head("HTTP/1.1 100 Continue\r\n\r\n").isContinue()).isTrue();
        assertThat(head("HTTP/1.1 404 Not Found\r\n\r\n").isRefusal()).isTrue();
        assertThat(head("HTTP/1.0 501 Not Implemented\r\n\r\n").isRefusal()).isTrue();
        assertThat(head("HTTP/1.1 502 Bad Gateway\r\n\r\n").isRefusal()).isFalse();
        WebFormat.Head ours =
                head("HTTP/1.1 200 OK\r\nContent-Type: application/grpc-web+proto\r\nContent-Length: 12\r\n\r\n");
        assertThat(ours.isInFormat()).isTrue();
        assertThat(ours.length()).isEqualTo(12);
        assertThat(head("HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n").isInFormat())
                .isFalse();
    }

    @Test
    void aRequestHasTheMetadataAsHeaders() {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), "t.1");
        byte[] head = WebFormat.head("m1:2379", KVGrpc.getPutMethod(), metadata, 8);
        assertThat(new String(head, StandardCharsets.US_ASCII))
                .isEqualTo("POST /etcdserverpb.KV/Put HTTP/1.1\r\nhost: m1:2379\r\n"
                        + "content-type: application/grpc-web+proto\r\ncontent-length: 8\r\n"
                        + "expect: 100-continue\r\nconnection: close\r\ntoken: t.1\r\n\r\n");
    }
}
