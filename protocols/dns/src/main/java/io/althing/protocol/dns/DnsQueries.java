package io.althing.protocol.dns;

import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.scope.WorkScope;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.Recursors;
import io.althing.protocol.dns.answer.SourceLimits;
import io.althing.store.data.Limit;
import io.althing.store.share.RoundRobinExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Rcode;

/// Passes queries to the DNS thread, applies the rate limits, and counts the responses.
/// Thread-safe.
final class DnsQueries implements MetricsSource {
    @Limit(
            of = "queries that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "further queries fail")
    static final int WAITING_MAX = 1024;

    private static final int CODE_BITS = 0xf;

    /// DNS has no login, so the addresses of the clients take turns.
    private final RoundRobinExecutor turns;

    private final Executor blocking;
    private final DnsResponder responder;
    private final Recursors recursors;
    private final SourceLimits sourceLimits;
    private final CurrentQuery current;
    private final LongAdder[] responses =
            Stream.generate(LongAdder::new).limit(CODE_BITS + 1).toArray(LongAdder[]::new);
    private final LongAdder limited = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final LongAdder aboveLimit = new LongAdder();

    /// The task to run before the first response, or null once it has run.
    private @Nullable Runnable beforeFirst;

    /// @param thread the DNS thread, which runs one task at a time
    /// @param blocking runs the tasks that wait for a recursor
    /// @param beforeFirst runs once on the DNS thread, before the first response
    DnsQueries(
            Executor thread,
            Executor blocking,
            DnsResponder responder,
            Recursors recursors,
            SourceLimits sourceLimits,
            CurrentQuery current,
            Runnable beforeFirst) {
        this.current = current;
        this.beforeFirst = beforeFirst;
        this.turns = new RoundRobinExecutor(thread, WAITING_MAX);
        this.blocking = blocking;
        this.recursors = recursors;
        this.responder = responder;
        this.sourceLimits = sourceLimits;
    }

    /// Queues a query for the DNS thread.
    ///
    /// @param respond sends the response. It is not called if the query is dropped or needs no
    ///     response
    /// @return false if the query was dropped because the queue is full
    boolean receive(ByteBuf query, InetAddress source, boolean isUdp, Consumer<ByteBuf> respond) {
        byte[] bytes = ByteBufUtil.getBytes(query);
        Consumer<byte[]> send = response -> {
            responses[response[3] & CODE_BITS].increment();
            if (isUdp) {
                sourceLimits.countResponse(source, response.length);
            }
            respond.accept(Unpooled.wrappedBuffer(response));
        };
        try {
            turns.execute(source.getHostAddress(), () -> {
                try (var _ = WorkScope.ofRequest("DNS query").begin()) {
                    answer(bytes, source, isUdp, send);
                }
            });
            return true;
        } catch (RejectedExecutionException _) {
            dropped.increment();
            return false;
        }
    }

    private void answer(byte[] query, InetAddress source, boolean isUdp, Consumer<byte[]> send) {
        if (beforeFirst != null) {
            beforeFirst.run();
            beforeFirst = null;
        }
        boolean isLimited = isUdp && !sourceLimits.admit(source, System.nanoTime());
        if (isLimited) {
            limited.increment();
        } else if (!current.admit(source)) {
            // Drop the query. The resolver retries, possibly at another member.
            aboveLimit.increment();
            return;
        }
        byte[] response = isLimited ? responder.referToTcp(query) : responder.respond(query, isUdp);
        Supplier<byte[]> completion = response == null ? null : recursors.completion(query, response, source, isUdp);
        if (!isLimited) {
            current.end(query, response, completion != null);
        }
        if (completion != null) {
            blocking.execute(() -> send.accept(completion.get()));
        } else if (response != null) {
            send.accept(response);
        }
    }

    /// Returns how many queries could not be served.
    long errors() {
        return responses[Rcode.SERVFAIL].sum() + dropped.sum() + aboveLimit.sum();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter("althing_dns_responses_total", "Responses to DNS queries, by response code.");
        for (int code = 0; code < responses.length; code++) {
            if (responses[code].sum() > 0) {
                out.sample(responses[code].sum(), "code", Rcode.string(code));
            }
        }
        out.counter("althing_dns_limited_total", "DNS queries over UDP that were referred to TCP by the limit.")
                .sample(limited.sum());
        out.counter("althing_dns_dropped_total", "DNS queries without a response because too many waited.")
                .sample(dropped.sum());
    }
}
