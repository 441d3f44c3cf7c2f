package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.node.transport.Channels;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/// Calls `grpc.health.v1.Health/Check`. The check passes if the service is `SERVING`. The request
/// and the response have one field each, so this class encodes them by hand. Creating a grpc-java
/// channel for each run would cost more than the call.
final class GrpcProbe extends Http2ChannelDuplexHandler {
    /// The protobuf tags of field 1, which is a string in the request and a number in the response.
    private static final int SERVICE_TAG = 0x0a;

    private static final int STATUS_TAG = 0x08;
    private static final int SERVING = 1;
    private static final int LENGTH_OFFSET = 1;
    private static final int PREFIX_BYTES = 5;
    private static final int RESPONSE_BYTES_MAX = 1024;

    /// The maximum length of a service name. A longer name would need more than one byte to encode
    /// its length.
    private static final int SERVICE_BYTES_MAX = 127;

    private final Http2Headers headers;
    private final byte[] service;
    private final String title;
    private final CompletableFuture<CheckResult> result;
    private final ByteBuf response = Unpooled.buffer(PREFIX_BYTES);

    GrpcProbe(ProbeTarget target, boolean isEncrypted, CompletableFuture<CheckResult> result) {
        this.result = result;
        String path = QueryStringDecoder.decodeComponent(target.path().replace("+", "%2B"));
        this.service = (path.isEmpty() ? "" : path.substring(1)).getBytes(StandardCharsets.UTF_8);
        if (service.length > SERVICE_BYTES_MAX) {
            throw new IllegalArgumentException("the name of the gRPC service is longer than 127 bytes");
        }
        this.title = "gRPC check " + target.authority() + path + ": ";
        this.headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme(isEncrypted ? "https" : "http")
                .authority(target.authority())
                .path("/grpc.health.v1.Health/Check")
                .set("te", "trailers")
                .set("content-type", "application/grpc")
                .set("user-agent", "althing-health-check");
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ByteBuf request = Unpooled.buffer().writeByte(0);
        if (service.length == 0) {
            request.writeInt(0);
        } else {
            request.writeInt(service.length + 2)
                    .writeByte(SERVICE_TAG)
                    .writeByte(service.length)
                    .writeBytes(service);
        }
        var stream = newStream();
        Channels.logFailure(context.write(new DefaultHttp2HeadersFrame(headers).stream(stream)));
        Channels.logFailure(context.writeAndFlush(new DefaultHttp2DataFrame(request, true).stream(stream)));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        try {
            switch (frame) {
                case Http2HeadersFrame received -> readHeaders(received);
                case Http2DataFrame data -> readData(data.content());
                case Http2ResetFrame reset -> fail("the server refused the call with error " + reset.errorCode());
                default -> {
                    // Ignore frames that concern the connection, such as SETTINGS.
                }
            }
        } finally {
            ReferenceCountUtil.release(frame);
        }
    }

    private void readHeaders(Http2HeadersFrame received) {
        CharSequence httpStatus = received.headers().status();
        CharSequence status = received.headers().get("grpc-status");
        if (httpStatus != null && !"200".contentEquals(httpStatus)) {
            fail("HTTP status " + httpStatus);
        } else if (status != null && !"0".contentEquals(status)) {
            fail("status " + status + " " + received.headers().get("grpc-message", ""));
        } else if (received.isEndStream()) {
            fail("the response is empty");
        }
    }

    private void readData(ByteBuf data) {
        response.writeBytes(data, Math.min(data.readableBytes(), RESPONSE_BYTES_MAX - response.readableBytes()));
        if (response.readableBytes() < PREFIX_BYTES) {
            return;
        }
        int length = response.getInt(LENGTH_OFFSET);
        if (response.readableBytes() - PREFIX_BYTES < length && response.readableBytes() < RESPONSE_BYTES_MAX) {
            return;
        }
        boolean isServing = length >= 2
                && response.getByte(PREFIX_BYTES) == STATUS_TAG
                && response.getByte(PREFIX_BYTES + 1) == SERVING;
        if (isServing) {
            result.complete(CheckResult.passing(title + "SERVING"));
        } else {
            fail("NOT_SERVING");
        }
    }

    private void fail(String reason) {
        result.complete(CheckResult.critical(title + reason));
    }
}
