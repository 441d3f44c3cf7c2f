package io.althing.protocol.rocketmq.client;

import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.althing.store.auth.Caller;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The clients that are connected to this member. Any thread.
public final class ClientSessions {
    /// After a lost connection, clients take messages before they open their telemetry stream again, which
    /// they do after a second. If the connection is lost while they start, they never do.
    private static final long WAIT_MILLIS = 2_000;

    /// Clients send heartbeats every 10 s. RocketMQ waits as long for one that is paused.
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);

    private final MessagingAccess access;
    private final ServerSettings settings;
    private final Map<ClientCall, ConnectedClient> open = new ConcurrentHashMap<>();
    private final Map<ClientCall, CompletableFuture<ConnectedClient>> awaited = new ConcurrentHashMap<>();

    public ClientSessions(MessagingAccess access, ServerSettings settings) {
        this.access = access;
        this.settings = settings;
    }

    /// Begins the telemetry stream of a client. Its first message has the client's settings.
    public StreamObserver<TelemetryCommand> open(ClientCall client, StreamObserver<TelemetryCommand> stream) {
        var session = new ConnectedClient(stream, access.consumers().newLease());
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

    /// The client has ended.
    public void terminate(ClientCall client) {
        var session = find(client);
        if (session != null) {
            end(client, session, true);
        }
    }

    /// Returns null if the client has not sent its settings.
    public @Nullable ConnectedClient find(ClientCall client) {
        var session = open.get(client);
        if (session != null) {
            session.heard();
        }
        return session;
    }

    /// Waits for the settings of a client.
    public CompletableFuture<ConnectedClient> await(ClientCall client) {
        var known = find(client);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        var waiting = awaited.computeIfAbsent(client, _ -> new CompletableFuture<>());
        // They may have come meanwhile.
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

    private ConnectedClient openWithoutStream(ClientCall client) {
        return open.computeIfAbsent(
                client, _ -> new ConnectedClient(null, access.consumers().newLease()));
    }

    /// Ends the sessions of clients that send no heartbeats any more. Their streams can stay open for very
    /// long, as after a power failure. A client that was only paused opens another one.
    public void endSilent() {
        long now = System.nanoTime();
        open.forEach((client, session) -> {
            if (session.isSilentSince(now - SILENCE_NANOS_MAX)) {
                end(client, session, false);
                session.complete();
            }
        });
    }

    /// Ends the sessions of clients whose user is not admitted any more. Others get their messages.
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

    /// Lets all clients connect to another member.
    public void moveClients() {
        open.values().forEach(ConnectedClient::complete);
    }
}
