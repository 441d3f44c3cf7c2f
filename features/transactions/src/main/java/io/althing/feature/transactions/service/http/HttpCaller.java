package io.althing.feature.transactions.service.http;

import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.ScopedIds;
import io.althing.platform.concurrent.Background;
import io.althing.store.data.Bytes;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// Calls participants with a `POST` to their URL. The body is the input of the branch, and headers
/// identify the call. Redirects are not followed, because they could lead to addresses that are not
/// allowed.
public record HttpCaller(HttpConnections connections) implements ParticipantCaller {
    private static final int ANSWER_LENGTH_MAX = 200;
    private static final int CONFLICT = 409;

    @Override
    public CompletableFuture<CallOutcome> call(DueCall dueCall) {
        var uri = URI.create(dueCall.call().target());
        if (uri.getHost() == null) {
            throw new IllegalArgumentException("the URL has no host");
        }
        var answer = new CompletableFuture<HttpAnswer>();
        connections.send(dueCall.team(), uri, () -> request(dueCall, uri), answer);
        var outcome = answer.thenApply(received -> outcome(dueCall, received));
        Background.logFailure(outcome.whenComplete((_, _) -> answer.cancel(false)));
        return outcome;
    }

    private static FullHttpRequest request(DueCall dueCall, URI uri) {
        String path = uri.getRawPath() == null || uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        var input = dueCall.input();
        var request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.POST,
                uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery(),
                Unpooled.wrappedBuffer(input.array()));
        request.headers()
                .set(HttpHeaderNames.HOST, uri.getPort() < 0 ? uri.getHost() : uri.getHost() + ":" + uri.getPort())
                .set(HttpHeaderNames.USER_AGENT, "Althing")
                .set(HttpHeaderNames.CONTENT_LENGTH, input.length())
                .set("Althing-Transaction", encoded(ScopedIds.shown(dueCall.transaction())))
                .set("Althing-Began", dueCall.beganMillis())
                .set("Althing-Kind", word(dueCall.kind()))
                .set("Althing-Direction", word(dueCall.direction()))
                .set("Althing-Attempt", dueCall.attempt())
                .set("Althing-Try", word(dueCall.tried()));
        if (!dueCall.branch().isEmpty()) {
            request.headers().set("Althing-Branch", encoded(dueCall.branch()));
        }
        if (!dueCall.call().action().isEmpty()) {
            request.headers().set("Althing-Action", encoded(dueCall.call().action()));
        }
        if (!input.isEmpty()) {
            request.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType(input));
        }
        return request;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /// Guesses the content type from the first byte, because many servers accept JSON only if it is
    /// declared.
    private static String contentType(Bytes input) {
        byte first = input.array()[0];
        return first == '{' || first == '[' ? "application/json" : "application/octet-stream";
    }

    /// Percent-encodes a header value. Everything except visible ASCII is encoded, and so is `%`,
    /// so that two different names never look the same.
    static String encoded(String text) {
        var out = new StringBuilder(text.length());
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            if (each > ' ' && each < 0x7f && each != '%') {
                out.append((char) each);
            } else {
                out.append(String.format("%%%02X", each));
            }
        }
        return out.toString();
    }

    private static CallOutcome outcome(DueCall dueCall, HttpAnswer answer) {
        boolean isSuccess = answer.status() / 100 == 2;
        String line = "HTTP " + answer.status() + " " + answer.reason();
        if (dueCall.direction() == DueCall.Direction.CHECK && isSuccess) {
            String decision = text(answer.body());
            return switch (decision) {
                case "commit" -> CallOutcomes.succeeded(dueCall, decision, answer.body());
                case "rollback" -> CallOutcomes.refused(decision);
                case "unknown" -> CallOutcomes.failed("the sender does not know yet whether it commits");
                default ->
                    CallOutcomes.failed("the body of a response to a check must be commit, rollback or unknown, not "
                            + (decision.isEmpty() ? "empty" : decision));
            };
        }
        if (isSuccess) {
            return CallOutcomes.succeeded(dueCall, line, answer.body());
        }
        String body = text(answer.body());
        String description = body.isEmpty() ? line : line + ": " + body;
        return answer.status() == CONFLICT && dueCall.direction() != DueCall.Direction.CHECK
                ? CallOutcomes.refused(description)
                : CallOutcomes.failed(description);
    }

    /// Returns the beginning of a body as a single line of text.
    private static String text(byte[] body) {
        String text = new String(body, 0, Math.min(body.length, ANSWER_LENGTH_MAX), StandardCharsets.UTF_8);
        return text.replaceAll("[\\p{Cntrl}\\s]+", " ").strip();
    }
}
