package io.althing.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.usage.ClientMeter;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RouteExchangeTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());

    private final MemoryPool memory = new MemoryPools(1 << 30).get(HeapShare.WORK);

    private RouteExchange exchange(HttpMethod method) {
        return new RouteExchange(
                channel.pipeline().firstContext(),
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, "/lines/a"),
                new ClientConnection("127.0.0.1", new CertificateUser("", 0), ClientMeter.NONE),
                memory);
    }

    private static FullHttpResponse response(String body) {
        return new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.OK, Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
    }

    @Test
    void onlyTheFirstResponseIsSent() {
        RouteExchange exchange = exchange(HttpMethod.GET);
        exchange.respond(response("first"));
        FullHttpResponse second = response("second");
        exchange.respond(second);
        channel.runPendingTasks();
        FullHttpResponse sent = channel.readOutbound();
        assertThat(sent.content().toString(StandardCharsets.UTF_8)).isEqualTo("first");
        assertThat(sent.headers().getInt(HttpHeaderNames.CONTENT_LENGTH)).isEqualTo(5);
        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(second.refCnt()).isZero();
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void theWorkOfAHandlerEndsAfterItsClientHasLeft() {
        RouteExchange exchange = exchange(HttpMethod.GET);
        exchange.cancel();
        exchange.serve(_ -> {
            while (true) {
                WorkScope.step();
            }
        });
    }

    @Test
    void aRequestHoldsItsMemoryUntilItIsAnsweredOrItsWorkHasEnded() {
        long half = memory.bytesMax() / 2;
        RouteExchange answered = exchange(HttpMethod.GET);
        answered.serve(_ -> ScopeMemory.current().hold(half));
        exchange(HttpMethod.GET).serve(_ -> ScopeMemory.current().hold(half));
        channel.runPendingTasks();
        assertThat(channel.<FullHttpResponse>readOutbound().status().code()).isEqualTo(429);
        assertThat(memory.heldBytes()).isEqualTo(half);

        answered.respond(response("a"));
        channel.runPendingTasks();
        assertThat(memory.heldBytes()).isZero();

        RouteExchange abandoned = exchange(HttpMethod.GET);
        abandoned.serve(_ -> ScopeMemory.current().hold(half));
        abandoned.cancel();
        assertThat(memory.heldBytes()).isEqualTo(half);
        channel.advanceTimeBy(2, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void aCancelledHandlerGetsAResponse() {
        exchange(HttpMethod.GET).serve(_ -> {
            WorkScope.inherit("").expireAfter(Long.MIN_VALUE / 4);
            WorkScope.checkpoint();
        });
        channel.runPendingTasks();
        assertThat(channel.<FullHttpResponse>readOutbound().status().code()).isEqualTo(504);
    }

    @Test
    void aResponseToHeadHasALengthAndNoBody() {
        exchange(HttpMethod.HEAD).respond(response("body"));
        channel.runPendingTasks();
        FullHttpResponse sent = channel.readOutbound();
        assertThat(sent.headers().getInt(HttpHeaderNames.CONTENT_LENGTH)).isEqualTo(4);
        assertThat(sent.content().readableBytes()).isZero();
    }

    @Test
    void aProtocolLearnsThatTheClientHasDisconnectedUnlessItHasResponded() {
        List<String> events = new ArrayList<>();
        RouteExchange waiting = exchange(HttpMethod.GET);
        waiting.onDisconnect(() -> events.add("disconnected"));
        waiting.cancel();
        RouteExchange answered = exchange(HttpMethod.GET);
        answered.onDisconnect(() -> events.add("too late"));
        answered.respond(response("a"));
        answered.cancel();
        assertThat(events).containsExactly("disconnected");
    }
}
