package io.althing.protocol.zookeeper.connection;

import io.althing.node.metrics.LogThrottle;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.usage.ClientMeter;
import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.protocol.zookeeper.wire.Response;
import io.netty.channel.Channel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Applies the user's limits to the requests of one connection. The protocol has no "try later"
/// response that all clients know, so requests above the rate limit wait in their queue. Use it
/// only on the event loop.
final class RequestThrottle {
    private static final System.Logger LOG = System.getLogger(RequestThrottle.class.getName());
    private static final int PING_XID = -2;

    /// Limits the rate of log lines about rejected clients.
    private static final LogThrottle REFUSALS = new LogThrottle();

    /// The request types that are never throttled, because they maintain the session or come before
    /// the user is known.
    private static final Set<Integer> UNTHROTTLED = Set.of(OpCode.PING, OpCode.AUTH, OpCode.SASL, OpCode.CLOSE_SESSION);

    private final ConnectionEnvironment environment;
    private final SessionConnection connection;
    private final Channel channel;
    private final ClientMeter meter;
    private final Credentials credentials;
    private boolean isWaiting;

    RequestThrottle(
            ConnectionEnvironment environment,
            SessionConnection connection,
            Channel channel,
            ClientMeter meter,
            Credentials credentials) {
        this.environment = environment;
        this.connection = connection;
        this.channel = channel;
        this.meter = meter;
        this.credentials = credentials;
    }

    /// Charges the next request to the user, and returns whether it may be processed now. Returns
    /// false if the request must wait for the rate limit. Also returns false if the user has too
    /// many connections. In that case the connection is closed, and the client tries another
    /// member.
    ///
    /// @param resume the task to run when the wait is over
    boolean admit(Request next, Runnable resume) {
        if (UNTHROTTLED.contains(next.type())) {
            return true;
        }
        long pauseNanos = meter.pauseNanos();
        if (pauseNanos == 0) {
            return charge();
        }
        if (!isWaiting) {
            isWaiting = true;
            environment.traffic().count(TrafficCounts.Event.REQUEST_THROTTLE_WAIT_COUNT, 1);
            Background.schedule(channel.eventLoop(), () -> waited(resume), pauseNanos, TimeUnit.NANOSECONDS);
        }
        return false;
    }

    /// Removes the next batch of writes from the queue, and charges them to the user. The first
    /// write must already have been charged by [#admit].
    List<Request> removeWrites(RequestQueue requests) {
        List<Request> writes = requests.removeWrites(credentials.sizeBytes(), meter.batchMax());
        for (int i = 1; i < writes.size(); i++) {
            charge();
        }
        return writes;
    }

    private boolean charge() {
        try {
            meter.admit(credentials.chargedCaller());
            return true;
        } catch (RequestException e) {
            logRefusal(e);
            environment.traffic().count(TrafficCounts.Event.CONNECTION_REJECTED, connection.isOpen() ? 1 : 0);
            connection.close();
            return false;
        }
    }

    /// Logs why a client is disconnected, because the protocol cannot tell the client the reason.
    private void logRefusal(RequestException refusal) {
        String reason = RequestErrors.plainText(refusal);
        if (REFUSALS.admit(reason, System.nanoTime()) >= 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=zookeeper_client_refused client={0} reason=\"{1}\"",
                    NettyChannels.clientAddress(channel),
                    reason);
        }
    }

    /// Resumes after a wait, and keeps both sides from treating the connection as dead. The
    /// client's pings are stuck behind its requests, and some clients send no pings while they
    /// receive data. So the wait counts as client activity. If the wait continues, the client is
    /// sent a ping response, which clients accept at any time.
    private void waited(Runnable resume) {
        isWaiting = false;
        if (connection.isOpen()) {
            connection.session().recordActivity();
        }
        if (meter.pauseNanos() > 0) {
            connection.write(environment
                    .encoder()
                    .response(PING_XID, connection.treeReads().zxid(), Response.EMPTY));
        }
        resume.run();
    }
}
