package io.althing.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.HttpRouter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

class LongBodyCollectorTest {
    private static boolean isCollected(String contentType) {
        var route = HttpRoute.ofPublic("POST", "/long", _ -> {}).withBodyBytesMax(1_000);
        var channel = new EmbeddedChannel(new LongBodyCollector(new HttpRouter<>(List.of(route)), 10));
        var head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/long/a");
        head.headers().set("Content-Type", contentType).set("Content-Length", "1000");
        return !channel.writeInbound(head);
    }

    @Test
    void aCallOfGrpcWebCannotBorrowTheLimitOfARoute() {
        assertThat(isCollected("application/json")).isTrue();
        assertThat(isCollected("application/grpc-web-text")).isFalse();
    }
}
