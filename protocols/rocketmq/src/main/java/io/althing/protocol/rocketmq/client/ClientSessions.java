package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.althing.store.auth.Caller;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tracks the sessions of the gRPC clients that are connected to this member. Thread-safe.
public final class ClientSessions {
    /// How long a request waits for the settings of its client. After a lost connection, a client
    /// asks for messages at once, but reopens its telemetry stream only after a second. If the
    /// connection is lost while the client starts, it never reopens the stream.
    private static final long WAIT_MILLIS = 2_000;

    /// A session that is silent for this long is ended. Clients send a heartbeat every 10 s, and
    /// RocketMQ waits equally long for a paused client.
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);

    /// The estimated memory of a session, not counting its client id and its topics.
    private static final int SESSION_BYTES = 1_024;

    private final MessagingAccess access;
    private final MemoryPool pool;
    private final ServerSettings settings;
    private final Map<ClientCall, ConnectedClient> open = new ConcurrentHashMap<>();
    private final Map<ClientCall, CompletableFuture<ConnectedClient>> awaited = new ConcurrentHashMap<>();

    public ClientSessions(MessagingAccess access, ServerSettings settings, MemoryPool pool) {
        this.pool = pool;
        this.access = access;
        this.settings = settings;
    }

    /// Opens the telemetry stream of a client. The first message on the stream carries the client's
    /// settings.
    public StreamObserver<TelemetryCommand> open(ClientCall client, StreamObserver<TelemetryCommand> stream) {
        var session = new ConnectedClient(stream, access.consumers().newLease(), pool.open(client.caller()));
        ((ServerCallStreamObserver<TelemetryCommand>) stream).setOnCancelHandler(() -> end(client, session, false));
        return new StreamObserver<>() {
            @Override
            public void onNext(TelemetryCommand command) {
                if (command.hasSettings()) {
                    set(client, session, command.getSettings());
                }
            }

            @Override
            public void onError(Throwable cause) {
                end(client, session, false);
            }

            @Override
            public void onCompleted() {
                end(client, session, false);
                session.complete();
            }
        };
    }

    private void set(ClientCall client, ConnectedClient session, Settings sent) {
        CompletableFuture.completedFuture(sent)
                .thenCompose(each -> settings.complete(client, each))
                .thenAccept(complete -> {
                    session.set(complete);
                    put(client, session);
                    session.send(TelemetryCommand.newBuilder()
                            .setStatus(Statuses.OK)
                            .setSettings(complete)
                            .build());
                })
                .exceptionally(failure -> {
                    session.send(TelemetryCommand.newBuilder()
                            .setStatus(Statuses.of(failure))
                            .build());
                    return null;
                });
    }

    private void put(ClientCall client, ConnectedClient session) {
        var previous = open.put(client, session);
        if (previous != null && !previous.equals(session)) {
            previous.end(false);
        }
        if (session.hasEnded()) {
            open.remove(client, session);
            return;
        }
        var waiting = awaited.remove(client);
        if (waiting != null) {
            waiting.complete(session);
        }
    }

    private void end(ClientCall client, ConnectedClient session, boolean isTerminated) {
        session.end(isTerminated);
        open.remove(client, session);
    }

    /// Ends the session of a client that reports its shutdown. Its unacknowledged messages go to
    /// other consumers at once.
    public void terminate(ClientCall client) {
        var session = find(client);
        if (session != null) {
            end(client, session, true);
        }
    }

    /// Returns the session of a client and marks it as active, or returns null if the client has
    /// not sent its settings.
    public @Nullable ConnectedClient find(ClientCall client) {
        var session = open.get(client);
        if (session != null) {
            session.heard();
        }
        return session;
    }

    /// Returns the session of a client, waiting up to 2 s for its settings. If they do not arrive,
    /// opens a session without a telemetry stream.
    public CompletableFuture<ConnectedClient> await(ClientCall client) {
        var known = find(client);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        var waiting = awaited.computeIfAbsent(client, _ -> new CompletableFuture<>());
        // Check again, because the settings may have arrived in the meantime.
        var session = find(client);
        if (session != null) {
            waiting.complete(session);
        }
        return waiting.copy()
                .completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(found -> {
                    awaited.remove(client, waiting);
                    return found != null ? found : openWithoutStream(client);
                });
    }

    /// Opens a session that no connection accounts for, so its memory is reserved in the user's name.
    private ConnectedClient openWithoutStream(ClientCall client) {
        return open.computeIfAbsent(client, _ -> {
            MemoryLease memory = pool.open(client.caller());
            if (!memory.tryReserve(SESSION_BYTES + 2L * client.clientId().length())) {
                throw ErrorKind.RESOURCE_EXHAUSTED.because("this member has no memory for more sessions: try later");
            }
            return new ConnectedClient(null, access.consumers().newLease(), memory);
        });
    }

    /// Ends the sessions of clients that have stopped sending heartbeats. Their streams can stay
    /// open for a very long time, for example after a power failure. A client that was only paused
    /// opens a new stream.
    public void endSilent() {
        long now = System.nanoTime();
        open.forEach((client, session) -> {
            if (session.isSilentSince(now - SILENCE_NANOS_MAX)) {
                end(client, session, false);
                session.complete();
            }
        });
    }

    /// Ends the sessions of clients whose user is no longer admitted. Their unacknowledged messages
    /// then go to other consumers.
    public void endUnless(Predicate<Caller> isAdmitted) {
        open.forEach((client, session) -> {
            if (!isAdmitted.test(client.caller())) {
                end(client, session, false);
                session.complete();
            }
        });
    }

    /// Returns the clients that can be asked about transactional messages.
    public List<ConnectedProducers.Producer> producers() {
        return open.entrySet().stream()
                .filter(each -> each.getValue().isProducer())
                .<ConnectedProducers.Producer>map(
                        each -> new TransactionProducer(each.getKey(), each.getValue(), access))
                .toList();
    }

    public int count() {
        return open.size();
    }

    /// Closes all telemetry streams, so that the clients connect to another member.
    public void moveClients() {
        open.values().forEach(ConnectedClient::complete);
    }
}
