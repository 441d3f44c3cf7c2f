package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.platform.endpoint.ClientConnection;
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
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Manages the ZooKeeper session of one connection. A session is a lease, which the member renews
/// as long as the client is active.
final class ClientSession {
    /// A connection that has no session after this time is closed.
    @Limit(
            of = "time until a connection has a session",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.SECONDS,
            beyond = "the connection is closed")
    static final long CONNECT_SECONDS_MAX = 10;

    private static final SecureRandom RANDOM = new SecureRandom();

    /// The longest pause between renewals of an active session. A renewal that comes long after the
    /// client's last request would delay the session's expiry. ZooKeeper's followers report active
    /// sessions at the same interval.
    private static final long RENEWAL_PAUSE_NANOS_MAX = 1_000_000_000L;

    /// How often the views of who uses what learn that a session still owns its ephemeral nodes.
    private static final long REPORT_PAUSE_NANOS = 3_600_000_000_000L;

    /// The caller for creating and closing sessions. The member acts as root here, because a client
    /// can log in only after it has a session.
    static final Caller MEMBER = Caller.of(User.ROOT);

    /// What the replicated state says about a session that is due for renewal.
    enum Standing {
        RENEWABLE,
        /// The client is not logged in and owns ephemeral nodes. If the session were renewed, the
        /// client could keep the locks of a deleted user.
        NOT_RENEWABLE,
        /// The session has expired, or has moved to another connection.
        LOST
    }

    private final ConnectionEnvironment environment;
    private final SessionConnection connection;
    private final String client;
    private final SessionActivity activity;
    private @Nullable SessionAttachment attachment;

    /// Whether the client accepts a read-only connection.
    private boolean acceptsReadOnly;

    private boolean isReadOnly;
    private boolean isLocal;
    private long timeoutNanos;
    private long lastActivityNanos;

    /// The time at which the last successful renewal was sent.
    private long renewedNanos;

    private long reportedNanos;
    private boolean isRenewing;
    private boolean isEnding;

    /// Whether a renewal was sent and none has succeeded since.
    private boolean isOverdue;

    /// The time of the first renewal that is still unconfirmed. Valid only while [#isOverdue] is
    /// true.
    private long overdueNanos;

    ClientSession(ConnectionEnvironment environment, SessionConnection connection, ClientConnection client) {
        this.environment = environment;
        this.connection = connection;
        this.client = client.address();
        this.activity = new SessionActivity(client.activity());
    }

    SessionActivity activity() {
        return activity;
    }

    void recordActivity() {
        lastActivityNanos = System.nanoTime();
    }

    /// Handles the first frame of a connection: creates a session, or resumes a session from an
    /// earlier connection.
    void connect(ByteBuf frame) throws IOException {
        var request = ConnectRequest.read(frame);
        // A session that is resumed is never sent away, because it could expire meanwhile.
        if (request.session() == 0 && environment.member().condition().warmth().sendsAway("zookeeper", client)) {
            connection.close();
            return;
        }
        acceptsReadOnly = request.acceptsReadOnly() && !environment.options().isLinearizable();
        boolean isReadOnlyMode = acceptsReadOnly && environment.readOnlyMode().isOn();
        environment.tree().latest();
        connection.treeReads().read(false, state -> {
            boolean isKnown =
                    isReadOnlyMode && state.tree().hasSession(request.session(), Bytes.wrap(request.password()));
            long zxid = state.zxid();
            return () -> connect(request, zxid, isReadOnlyMode, isKnown);
        });
    }

    /// Continues [#connect(ByteBuf)] after the state was read.
    ///
    /// @param isKnown whether this member knows the client's session; only used in read-only mode
    private void connect(ConnectRequest request, long zxid, boolean isReadOnlyMode, boolean isKnown) {
        if (request.lastZxidSeen() > zxid) {
            // The client has seen a newer state than this member has. After the close, it tries another member.
            connection.close();
            return;
        }
        if (isReadOnlyMode) {
            connectReadOnly(request, isKnown);
            return;
        }
        byte[] password = request.password();
        ZooKeeperRequest command = new ZooKeeperRequest.AttachSession(request.session(), Bytes.wrap(password), client);
        if (request.session() == 0) {
            if (LeaseRules.isFull(environment.member(), Caller.ANONYMOUS)) {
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

    /// Accepts a client in read-only mode, in which sessions cannot be created or renewed. A new
    /// client gets a local session that exists only on this connection. A client with a session
    /// keeps its id, and can resume the session later at a member that reaches a majority.
    ///
    /// @param isKnown whether this member knows the session and its password. If not, a client with
    ///     a session is disconnected, so that it tries another member
    private void connectReadOnly(ConnectRequest request, boolean isKnown) {
        long id = request.session();
        byte[] password = request.password();
        if (id == 0) {
            isLocal = true;
            id = environment.member().randomId();
            password = newPassword();
        } else if (!isKnown) {
            // This member may lag behind and not know the session yet, so it must not report the session as
            // expired.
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
                // The cluster does not accept requests for the ZooKeeper state machine yet.
                connection.close();
            }
        };
        Command command = request.command().onBehalfOf(MEMBER);
        connection.submit(reply -> environment.member().write(command, reply), receive);
    }

    private void connected(ConnectRequest request, byte[] password, ZooKeeperResponse response) {
        if (!connection.isOpen()) {
            // The client has disconnected. It can still resume the session on another connection.
            return;
        }
        switch (response) {
            case ZooKeeperResponse.Attached(var attached, var timeoutMillis)
            when environment.member().store().isRenewable(attached.session()) ->
                connected(request, attached, timeoutMillis, password);
            // A session that cannot be renewed is about to expire, so its client must not rely on it.
            case ZooKeeperResponse.Attached _, ZooKeeperResponse.Failed _ -> {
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
        // A resumed session may be about to expire, so let the next check renew it.
        renewedNanos = System.nanoTime() - (request.session() == 0 ? 0 : timeoutNanos);
        // This member may know nothing about the nodes of a resumed session.
        reportedNanos = System.nanoTime() - (request.session() == 0 ? 0 : REPORT_PAUSE_NANOS);
        environment.connections().add(attached.session(), connection);
        connection.write(environment
                .encoder()
                .connected(request, Math.toIntExact(timeoutMillis), attached.session(), password, isReadOnly));
        connection.ready();
    }

    /// Returns whether this connection serves only reads, because the member reached no majority
    /// when the client connected.
    boolean isReadOnly() {
        return isReadOnly;
    }

    /// Returns whether the session exists only on this connection, and is not replicated.
    boolean isLocal() {
        return isLocal;
    }

    /// Returns the session id, or 0 before the session exists.
    long id() {
        return attachment == null ? 0 : attachment.session();
    }

    long timeoutMillis() {
        return timeoutNanos / 1_000_000;
    }

    /// Returns the attachment that binds the session to this connection. Writes are made with it.
    ///
    /// @throws IllegalStateException if the session does not exist yet
    SessionAttachment attachment() {
        if (attachment == null) {
            throw new IllegalStateException("a request was processed before the session was created");
        }
        return attachment;
    }

    /// Closes the session at the client's request, responds, and closes the connection.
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

    /// Closes the connection after a write found that the session has expired or has moved to
    /// another connection.
    void lost(Request request, ZooKeeperError error) {
        if (error == ZooKeeperError.SESSION_EXPIRED) {
            connection.respond(request, 0, Response.failed(error.code()));
        }
        connection.close();
    }

    /// Returns whether the session must be renewed now, because the client was active since the
    /// last renewal. If it returns true, the caller must run [#standingCheck] and call
    /// [#beginRenewal]. It also closes a connection that timed out or can no longer use its
    /// session. Called several times per session timeout.
    boolean isRenewalDue(long now) {
        if (now - lastActivityNanos > timeoutNanos) {
            connection.abort();
            return false;
        }
        if (connection.credentials().hasLostUser()) {
            // Closing removes the client's watches. The client learns the cause when it logs in again.
            connection.close();
            return false;
        }
        if (acceptsReadOnly && isReadOnly != environment.readOnlyMode().isOn()) {
            // The member has entered or left read-only mode, so the client must reconnect.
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
        if (isEnding || isRenewing || lastActivityNanos - renewedNanos <= 0 || now - renewedNanos < pauseNanos) {
            return false;
        }
        isRenewing = true;
        return true;
    }

    /// Returns a read that finds the session's standing. It can run on any thread.
    Function<ZnodeTree, Standing> standingCheck() {
        SessionAttachment own = attachment();
        boolean isLoggedIn = connection.credentials().isLoggedIn();
        return tree -> {
            var known = tree.session(own.session());
            if (known == null || !known.attachment().equals(own)) {
                return Standing.LOST;
            }
            return isLoggedIn || tree.ephemerals(own.session()).isEmpty() ? Standing.RENEWABLE : Standing.NOT_RENEWABLE;
        };
    }

    /// Returns whether a session that is due may be renewed. If so, the caller must renew it and
    /// call [#renewalEnded]. Closes the connection if its session is lost.
    boolean beginRenewal(Standing standing, long now) {
        isRenewing = standing == Standing.RENEWABLE;
        if (standing == Standing.LOST) {
            connection.close();
        } else if (isRenewing && !isOverdue) {
            isOverdue = true;
            overdueNanos = now;
        }
        return isRenewing;
    }

    /// Records the result of a renewal.
    ///
    /// @param isRenewed whether the leader responded
    void renewalEnded(long sentNanos, boolean isRenewed) {
        isRenewing = false;
        if (isRenewed) {
            isOverdue = false;
            renewedNanos = sentNanos;
        }
    }

    /// Returns whether the session's ephemeral nodes must be reported now. If so, the caller must do that.
    boolean takeReport(long now) {
        boolean isDue = now - reportedNanos >= REPORT_PAUSE_NANOS
                && connection.credentials().isLoggedIn();
        reportedNanos = isDue ? now : reportedNanos;
        return isDue;
    }

    void disconnected() {
        if (attachment != null) {
            environment.connections().remove(attachment.session(), connection);
            if (!isEnding && !isReadOnly && lastActivityNanos - renewedNanos > 0) {
                // Renew once more: the last renewal can be a third of the timeout older than the last request.
                environment.connections().renewOnceMore(attachment.session(), standingCheck());
            }
        }
    }
}
