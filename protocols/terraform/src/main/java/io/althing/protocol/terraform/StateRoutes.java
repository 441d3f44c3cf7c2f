package io.althing.protocol.terraform;

import io.althing.feature.stacks.service.StackStore;
import io.althing.feature.stacks.state.StackChange;
import io.althing.feature.stacks.state.StackNames;
import io.althing.feature.stacks.state.StackRefusal;
import io.althing.feature.stacks.state.StackResult;
import io.althing.feature.stacks.state.StackTables;
import io.althing.feature.stacks.state.StackTables.Client;
import io.althing.feature.stacks.state.StackTables.Content;
import io.althing.node.Member;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.UseType;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the state of a stack and its lock at `/terraform/state/NAME`. Some proxies reject the
/// methods `LOCK` and `UNLOCK`, so the same lock is also available at `/terraform/lock/NAME` with
/// `POST` and `DELETE`.
///
/// A conflict never has a status of 500 or more, because clients would retry the request.
final class StateRoutes implements Protocol {
    private static final String STATE = "/terraform/state";
    private static final String LOCK = "/terraform/lock";
    private static final String JSON = "application/json";
    private static final int CONFLICT = 409;
    private static final int LOCKED = 423;

    @Limit(of = "description of a lock from Terraform", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int LOCK_INFO_BYTES_MAX = 16 << 10;

    private final Member member;
    private final StackStore store;
    private final TokenCallers callers;
    private final long expiryMillis;

    private record Call(HttpExchange exchange, Caller caller, String name, boolean isHead) {}

    StateRoutes(ProtocolContext context, Duration lockExpiry) {
        this.member = context.member();
        this.store = StackStore.of(context);
        this.callers = new TokenCallers(member, context.authentication(TerraformModule.NAME));
        this.expiryMillis = lockExpiry.toMillis();
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        return List.of(
                route("GET", STATE, this::read),
                route("POST", STATE, this::write).withBodyBytesMax(StackStore.STATE_BYTES_MAX),
                route("PUT", STATE, this::write).withBodyBytesMax(StackStore.STATE_BYTES_MAX),
                route("DELETE", STATE, this::delete),
                route("LOCK", STATE, this::lock),
                route("UNLOCK", STATE, this::unlock),
                route("POST", LOCK, this::lock),
                route("DELETE", LOCK, this::unlock));
    }

    private HttpRoute route(String method, String path, Function<Call, CompletableFuture<?>> handler) {
        return callers.route(method, path, RouteAccess.USER, TokenCallers::token, (exchange, caller) -> {
            String rest =
                    new QueryStringDecoder(exchange.request().uri()).rawPath().substring(path.length());
            String name = StackNames.checked(rest.isEmpty() ? "" : rest.substring(1));
            boolean isLocking = method.endsWith("LOCK") || path.equals(LOCK);
            if (method.equals("GET")) {
                exchange.activity().read(NameKind.STACK, name);
            } else if (!isLocking) {
                exchange.activity().write(NameKind.STACK, name);
            }
            exchange.activity().operation(method + " " + path);
            var origin = new RequestOrigin(
                    member.majorityClock().millis(),
                    member.status().memberId(),
                    exchange.client().address());
            boolean isHead = exchange.request().method().equals(HttpMethod.HEAD);
            Background.logFailure(handler.apply(new Call(exchange, caller.withOrigin(origin), name, isHead))
                    .whenComplete((_, failure) -> {
                        if (failure != null) {
                            ErrorKind code = RequestErrors.of(failure).kind();
                            exchange.respond(
                                    code == ErrorKind.FAILED_PRECONDITION ? CONFLICT : code.httpStatus(),
                                    text(failure) + "\n");
                        }
                    }));
        });
    }

    private static String text(Throwable failure) {
        return RequestErrors.plainText(RequestErrors.of(failure)).replaceFirst("^althing: ", "");
    }

    private CompletableFuture<?> read(Call call) {
        return store.read(call.caller, call.name, keys -> Optional.ofNullable(StackTables.current(keys, call.name)))
                .thenCompose(version -> {
                    if (version.isEmpty()) {
                        call.exchange.respond(404, "the stack " + call.name + " has no state yet\n");
                        return CompletableFuture.completedFuture(null);
                    }
                    Content content = version.get().content();
                    return store.chunk(call.caller, call.name, content, 0)
                            .thenAccept(first -> respond(call, content, first));
                });
    }

    private void respond(Call call, Content content, byte[] first) {
        if (content.chunks() == 1 || call.isHead) {
            call.exchange.respond(HttpExchange.response(200, JSON, Unpooled.wrappedBuffer(first)));
            return;
        }
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, JSON);
        send(call, content, call.exchange.stream(head, false), 0, first);
    }

    /// Sends one chunk of the state. The next chunk is loaded only after this chunk has been sent.
    private void send(Call call, Content content, HttpStream stream, int index, byte[] chunk) {
        CompletableFuture<Void> sent = stream.send(List.of(chunk));
        CompletableFuture<Void> next = index + 1 == content.chunks()
                ? sent.thenRun(stream::end)
                : sent.thenCompose(_ -> store.chunk(call.caller, call.name, content, index + 1))
                        .thenAccept(following -> send(call, content, stream, index + 1, following));
        Background.logFailure(next.whenComplete((_, failure) -> {
            if (failure != null) {
                stream.abort();
            }
        }));
    }

    private CompletableFuture<?> write(Call call) {
        var request = call.exchange.request();
        String lockId = new QueryStringDecoder(request.uri())
                .parameters()
                .getOrDefault("ID", List.of(""))
                .getFirst();
        ByteBuf body = request.content().retain();
        var checked = new CheckedBody(body, request.headers().get("Content-MD5"));
        return CompletableFuture.completedFuture(call)
                .thenCompose(_ -> store.write(call.caller, call.name, body.readableBytes(), checked, lockId))
                .whenComplete((_, _) -> body.release())
                .thenRun(() -> call.exchange.respond(200, ""))
                .exceptionallyCompose(failure -> RequestErrors.hasReason(failure, StackRefusal.STATE_LOCKED)
                                || RequestErrors.hasReason(failure, StackRefusal.LOCK_LOST)
                        ? respondWithHolder(call, LOCKED, failure)
                        : CompletableFuture.failedFuture(failure));
    }

    /// Responds with a description of the current lock. If the stack is not locked, fails with the
    /// original failure.
    private CompletableFuture<Void> respondWithHolder(Call call, int status, Throwable failure) {
        return store.holder(call.caller, call.name).thenAccept(found -> {
            var holder = found.orElseThrow(() -> RequestErrors.of(failure));
            call.exchange.respondJson(
                    status, describe(holder.client()).toJson(call.name, holder.sinceMillis(), text(failure)));
        });
    }

    private static LockInfo describe(Client client) {
        return new LockInfo(client.id(), client.operation(), client.who());
    }

    private CompletableFuture<?> delete(Call call) {
        return finish(call, new StackChange.DeleteStack(), LOCKED);
    }

    private static LockInfo lockInfo(Call call) {
        ByteBuf body = call.exchange.request().content();
        if (body.readableBytes() > LOCK_INFO_BYTES_MAX) {
            throw new IllegalArgumentException("the description of a lock has at most 16 KiB");
        }
        return LockInfo.parse(body.toString(StandardCharsets.UTF_8));
    }

    private CompletableFuture<?> lock(Call call) {
        LockInfo info = lockInfo(call);
        String address = call.exchange.client().address();
        var lock = new StackChange.Lock(info.id(), info.who(), info.operation(), address, 0, false, true, expiryMillis);
        return store.change(call.caller, call.name, lock)
                .thenAccept(result -> respond(call, (StackResult.Locked) result))
                .exceptionallyCompose(failure -> {
                    if (!RequestErrors.hasReason(failure, StackRefusal.APPLY_INTERRUPTED)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    // Put the reason into the id, which is the only field that all clients print.
                    var interrupted = new LockInfo("none: " + text(failure), "apply", "");
                    call.exchange.respondJson(
                            LOCKED,
                            interrupted.toJson(call.name, member.majorityClock().millis(), ""));
                    return CompletableFuture.completedFuture(null);
                });
    }

    private static void respond(Call call, StackResult.Locked locked) {
        String remark = locked.token() == 0 ? "the lock is free, but this client has waited longer and is next" : "";
        String json = describe(locked.client()).toJson(call.name, locked.sinceMillis(), remark);
        var response = HttpExchange.response(
                locked.isAcquired() ? 200 : LOCKED, JSON, Unpooled.copiedBuffer(json, StandardCharsets.UTF_8));
        if (locked.isAcquired()) {
            call.exchange.activity().uses(UseType.HOLD, NameKind.STACK, Bytes.utf8(call.name), false);
            response.headers().set("Althing-Fencing-Token", locked.token());
        }
        call.exchange.respond(response);
    }

    private CompletableFuture<?> unlock(Call call) {
        LockInfo info = lockInfo(call);
        return finish(
                call,
                info.isForced() ? new StackChange.ForceUnlock(info.id()) : new StackChange.Unlock(info.id()),
                CONFLICT);
    }

    /// Removes a lock or a stack. It also succeeds if there is nothing to remove, because the
    /// request may be a retry.
    private CompletableFuture<?> finish(Call call, StackChange change, int statusIfLocked) {
        return store.change(call.caller, call.name, change)
                .thenRun(() -> call.exchange.respond(200, ""))
                .exceptionallyCompose(failure -> {
                    if (RequestErrors.hasReason(failure, Refusal.Kind.NOT_FOUND)) {
                        call.exchange.respond(200, text(failure) + "\n");
                        return CompletableFuture.completedFuture(null);
                    }
                    return RequestErrors.hasReason(failure, StackRefusal.STATE_LOCKED)
                            ? respondWithHolder(call, statusIfLocked, failure)
                            : CompletableFuture.failedFuture(failure);
                });
    }

    /// Supplies the request body, and verifies its MD5 checksum on first use. That use does not
    /// happen on the event loop.
    private static final class CheckedBody implements Supplier<InputStream> {
        private final ByteBuf body;
        private @Nullable String md5;

        CheckedBody(ByteBuf body, @Nullable String md5) {
            this.body = body;
            this.md5 = md5;
        }

        @Override
        public InputStream get() {
            if (md5 != null && !md5.equals(Base64.getEncoder().encodeToString(digest()))) {
                throw new IllegalArgumentException("the state differs from its Content-MD5: send it again");
            }
            md5 = null;
            return new ByteBufInputStream(body.duplicate());
        }

        private byte[] digest() {
            var digest = Digests.of("MD5");
            for (var part : body.nioBuffers()) {
                digest.update(part);
            }
            return digest.digest();
        }
    }
}
