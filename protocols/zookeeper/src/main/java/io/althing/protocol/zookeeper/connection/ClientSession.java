package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.platform.grpc.LeaseRules;
import io.althing.protocol.zookeeper.wire.ConnectRequest;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.protocol.zookeeper.wire.ResponseEncoder;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The session of one connection: a lease that is renewed while the client is active.
final class ClientSession {
    private static final SecureRandom RANDOM = new SecureRandom();

    /// A later renewal would delay the end of the session. ZooKeeper's followers report active sessions
    /// as often.
    private static final long RENEWAL_PAUSE_NANOS_MAX = 1_000_000_000L;

    /// Members create and end sessions themselves, as a client logs in only after it has one.
    private static final Caller MEMBER = Caller.of(User.ROOT);

    private final ConnectionEnvironment environment;
    private final SessionConnection connection;
    private final String client;
    private @Nullable SessionAttachment attachment;

    /// Whether the client also accepts a connection that serves only reads.
    private boolean acceptsReadOnly;

    private boolean isReadOnly;
    private boolean isLocal;
    private long timeoutNanos;
    private long heardNanos;

    /// When the last successful renewal was sent.
    private long renewedNanos;

    private boolean isRenewing;
    private boolean isEnding;

    /// Whether a renewal was sent and none has succeeded since.
    private boolean isOverdue;

    /// Since when; valid if [#isOverdue].
    private long overdueNanos;

    ClientSession(ConnectionEnvironment environment, SessionConnection connection, String client) {
        this.environment = environment;
        this.connection = connection;
        this.client = client;
    }

    void heard() {
        heardNanos = System.nanoTime();
    }

    /// Creates a session, or continues one that had another connection.
    void connect(ByteBuf frame) throws IOException {
        var request = ConnectRequest.read(frame);
        if (request.lastZxidSeen() > environment.tree().latest().zxid()) {
            // The client knows a later state than this member, and tries another one.
            connection.close();
            return;
        }
        acceptsReadOnly = request.acceptsReadOnly() && !environment.options().isLinearizable();
        if (acceptsReadOnly && environment.readOnlyMode().isOn()) {
            connectReadOnly(request);
            return;
        }
        byte[] password = request.password();
        ZooKeeperRequest command = new ZooKeeperRequest.AttachSession(request.session(), Bytes.wrap(password), client);
        if (request.session() == 0) {
            if (LeaseRules.isFull(environment.member())) {
                environment.traffic().count(TrafficCounts.Event.CONNECTION_REJECTED, 1);
                connection.close();
                return;
            }
            password = newPassword();
            var timeout = environment.options().sessionTimeout(request.timeoutMillis());
            command = new ZooKeeperRequest.CreateSession(timeout, Bytes.wrap(password), client);
        } else {
            var status = environment.member().status();
            environment.traffic().count(TrafficCounts.Event.CONNECTION_REVALIDATE_COUNT, 1);
            environment
                    .traffic()
                    .count(TrafficCounts.Event.REVALIDATE_COUNT, status.leaderId() == status.memberId() ? 0 : 1);
        }
        byte[] known = password;
        submit(command, response -> connected(request, known, response));
    }

    private static byte[] newPassword() {
        byte[] password = new byte[ResponseEncoder.PASSWORD_BYTES];
        RANDOM.nextBytes(password);
        return password;
    }

    /// Sessions cannot be created or renewed without a majority. A new client gets one that exists only
    /// on this connection. Another keeps its own, and continues it later at a member with a majority.
    private void connectReadOnly(ConnectRequest request) {
        long id = request.session();
        byte[] password = request.password();
        if (id == 0) {
            isLocal = true;
            id = environment.member().randomId();
            password = newPassword();
        } else if (!environment.tree().latest().tree().hasSession(id, Bytes.wrap(password))) {
            // This member may not know the session yet, so it cannot say that it has ended.
            connection.close();
            return;
        }
        isReadOnly = true;
        var timeout = environment.options().sessionTimeout(request.timeoutMillis());
        connected(request, new SessionAttachment(id, 0), timeout.toMillis(), password);
    }

    private void submit(ZooKeeperRequest request, Consumer<ZooKeeperResponse> next) {
        Consumer<CommandResult> receive = result -> {
            if (result instanceof CommandResult.ModuleResult(var _, ZooKeeperResponse response)) {
                next.accept(response);
            } else {
                // The cluster does not accept requests to this state machine yet.
                connection.close();
            }
        };
        Command command = request.command().onBehalfOf(MEMBER);
        connection.submit(reply -> environment.member().write(command, reply), receive);
    }

    private void connected(ConnectRequest request, byte[] password, ZooKeeperResponse response) {
        if (!connection.isOpen()) {
            // The client has gone; it can still continue the session on another connection.
            return;
        }
        switch (response) {
            case ZooKeeperResponse.Attached(var attached, var timeoutMillis) ->
                connected(request, attached, timeoutMillis, password);
            case ZooKeeperResponse.Failed _ -> {
                byte[] none = new byte[ResponseEncoder.PASSWORD_BYTES];
                connection.write(environment.encoder().connected(request, 0, 0, none, false));
                connection.close();
            }
            case ZooKeeperResponse.Done _ -> connection.close();
        }
    }

    private void connected(ConnectRequest request, SessionAttachment attached, long timeoutMillis, byte[] password) {
        attachment = attached;
        timeoutNanos = timeoutMillis * 1_000_000L;
        // An old session may be about to end: it is renewed at the next check.
        renewedNanos = System.nanoTime() - (request.session() == 0 ? 0 : timeoutNanos);
        environment.connections().add(attached.session(), connection);
        connection.write(environment
                .encoder()
                .connected(request, Math.toIntExact(timeoutMillis), attached.session(), password, isReadOnly));
        connection.ready();
    }

    /// Whether this connection serves only reads, because the cluster had no majority when it began.
    boolean isReadOnly() {
        return isReadOnly;
    }

    /// Whether the session exists only on this connection.
    boolean isLocal() {
        return isLocal;
    }

    /// 0 before the session exists.
    long id() {
        return attachment == null ? 0 : attachment.session();
    }

    long timeoutMillis() {
        return timeoutNanos / 1_000_000;
    }

    /// The session that requests are made in.
    SessionAttachment attachment() {
        if (attachment == null) {
            throw new IllegalStateException("a request was processed before the session was created");
        }
        return attachment;
    }

    /// Ends the session because the client asks for it.
    void end(Request request) {
        isEnding = true;
        if (isReadOnly) {
            connection.respond(request, 0, Response.EMPTY);
            connection.close();
            return;
        }
        submit(new ZooKeeperRequest.CloseSession(attachment()), _ -> {
            connection.respond(request, 0, Response.EMPTY);
            connection.close();
        });
    }

    /// A write found that the session has ended, or that it belongs to another connection.
    void lost(Request request, ZooKeeperError error) {
        if (error == ZooKeeperError.SESSION_EXPIRED) {
            connection.respond(request, 0, Response.failed(error.code()));
        }
        connection.close();
    }

    /// Returns whether the session must be renewed now: the client was active since the last time.
    /// Closes the connection if it does not have the session any more. Called several times per
    /// timeout.
    boolean isRenewalDue(long now) {
        if (now - heardNanos > timeoutNanos) {
            connection.abort();
            return false;
        }
        if (connection.credentials().hasLostUser()) {
            // Its watches end, and the client learns of it when it logs in again.
            connection.close();
            return false;
        }
        if (acceptsReadOnly && isReadOnly != environment.readOnlyMode().isOn()) {
            // The client connects again: there is a majority now, or none any more.
            connection.close();
            return false;
        }
        if (isReadOnly) {
            return false;
        }
        if (isOverdue && now - overdueNanos > timeoutNanos / 2) {
            // No leader can be reached: the client must learn that its session is at risk.
            connection.close();
            return false;
        }
        long pauseNanos = Math.min(timeoutNanos / 4, RENEWAL_PAUSE_NANOS_MAX);
        if (isEnding || isRenewing || heardNanos - renewedNanos <= 0 || now - renewedNanos < pauseNanos) {
            return false;
        }
        var known = new ZnodeTree(environment.member().store().keys(ZooKeeperModule.NUMBER))
                .session(attachment().session());
        if (known == null || !known.attachment().equals(attachment)) {
            connection.close();
            return false;
        }
        if (!mayRenew()) {
            return false;
        }
        isRenewing = true;
        if (!isOverdue) {
            isOverdue = true;
            overdueNanos = now;
        }
        return true;
    }

    /// A client without a login must not keep the ephemeral nodes, and so the locks, of a deleted user.
    private boolean mayRenew() {
        return connection.credentials().isLoggedIn()
                || environment.tree().latest().tree().ephemerals(id()).isEmpty();
    }

    /// @param isRenewed whether the leader responded
    void renewalEnded(long sentNanos, boolean isRenewed) {
        isRenewing = false;
        if (isRenewed) {
            isOverdue = false;
            renewedNanos = sentNanos;
        }
    }

    void disconnected() {
        if (attachment != null) {
            environment.connections().remove(attachment.session(), connection);
            if (!isEnding && !isReadOnly && heardNanos - renewedNanos > 0 && mayRenew()) {
                // The last renewal can be a third of the timeout older than the last request.
                environment.member().keepAlive(attachment.session(), _ -> {});
            }
        }
    }
}
