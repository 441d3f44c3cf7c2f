package io.althing.feature.keys.simulation;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.HeldResource;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.api.v1.TopicMessage;
import io.althing.client.error.ConflictException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.KeyTransactions;
import io.althing.client.keys.TransactOptions;
import io.althing.client.messaging.MessageHandler;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.NotProcessedException;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.transaction.TransactionOptions;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.simulation.cluster.SimCluster;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A consumer of orders that is killed and paused at random. It uses either the handler of the
/// SDK, or `Messaging.Commit` while it holds a lock.
final class StepConsumer {
    private static final long EXPIRES_MILLIS = 1_000;
    private static final long PAUSE_NANOS = 4_000_000_000L;
    private static final long POLL_NANOS = 400_000_000L;

    private final StepNetwork network;
    private final MortalNetwork mortal;
    private final SimCluster cluster;
    private final RandomGenerator random;
    private final OrderEffects book;
    private final NumberedClient client;
    private final ResourceRequest guard;

    /// The SDK's handler, which remembers the hot keys of this consumer.
    private final MessageHandler steps;

    private String currentAttempt = "";
    private long session;
    private @Nullable HeldResource lock;

    /// @param guard the lock or semaphore that protects the journal
    StepConsumer(
            String name,
            StepNetwork network,
            SimCluster cluster,
            RandomGenerator random,
            OrderEffects book,
            ResourceRequest guard) {
        this.guard = guard;
        this.network = network;
        this.mortal = new MortalNetwork(network);
        this.cluster = cluster;
        this.random = random;
        this.book = book;
        this.client = new NumberedClient(name, mortal, random, book);
        this.steps = KeyTransactions.ordinary(mortal, (topic, _) -> NumberedClient.message(topic, currentAttempt))
                .steps(TransactOptions.defaults(), Duration.ofMillis(10 * EXPIRES_MILLIS), this::handle);
    }

    /// Takes some orders and processes them, or waits a moment if there are none.
    void poll(boolean usesLock) {
        mortal.liveFor(network.happens(6) ? random.nextInt(8) : Long.MAX_VALUE);
        try {
            HeldResource held = usesLock ? acquire() : null;
            List<ReceivedMessage> orders = usesLock && held == null ? List.of() : take();
            orders.forEach(order -> process(order, held));
            if (orders.isEmpty()) {
                network.pause(POLL_NANOS);
            }
        } catch (MortalNetwork.Killed _) {
            book.count("consumers killed");
        }
    }

    private void process(ReceivedMessage order, @Nullable HeldResource held) {
        String attempt = book.newAttempt(Integer.parseInt(order.text()), held != null);
        try {
            if (held == null) {
                step(order, attempt);
                book.committed(attempt);
            } else {
                client.process(order, attempt, held, dueMillis(), this::work);
            }
        } catch (RefusedException e) {
            book.refused(attempt, String.valueOf(e.reason()));
        } catch (UnavailableException | ConflictException _) {
            book.refused(attempt, "a failed read, or too many conflicts");
        } catch (UnknownOutcomeException _) {
            book.count("steps with an unknown outcome");
        } catch (Exception e) {
            throw new AssertionError("no correct consumer gets " + e, e);
        }
    }

    private void step(ReceivedMessage order, String attempt) throws Exception {
        currentAttempt = attempt;
        try {
            steps.handle(order);
        } catch (NotProcessedException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    private void handle(ReceivedMessage message, KeyTransaction step) {
        String attempt = currentAttempt;
        int order = Integer.parseInt(message.text());
        work();
        add(step, OrderEffects.counter(order), 1);
        add(step, OrderEffects.payer(order), -order);
        add(step, OrderEffects.payee(order), order);
        step.publish("invoices", NewMessage.of(attempt));
        step.publishAt("reminders", Instant.ofEpochMilli(dueMillis()), NewMessage.of(attempt));
        step.start(OrderEffects.saga(attempt), TransactionOptions.of("shop").timeout(Duration.ofDays(1)));
    }

    private static void add(KeyTransaction step, String key, long amount) {
        long value =
                step.get(key).map(each -> Long.parseLong(each.value().utf8())).orElse(0L);
        step.put(key, Long.toString(value + amount));
    }

    private long dueMillis() {
        return cluster.timeMillis() + EXPIRES_MILLIS;
    }

    private void work() {
        if (network.happens(6)) {
            book.count("consumers paused");
            network.pause(PAUSE_NANOS);
        }
    }

    private List<ReceivedMessage> take() {
        // On slow disks, a second is too short for a step. So the deadline is generous once the faults end.
        long expiresMillis = network.hasFaults() ? EXPIRES_MILLIS : 10 * EXPIRES_MILLIS;
        var take = new MessagingOperation.Take(
                "orders", OrderEffects.GROUP, "", 1 + random.nextInt(2), 1 << 20, expiresMillis, false, 0, false);
        if (!(network.write(MessagingModule.MACHINE.command(MessagingRequest.of(take)))
                        instanceof CommandResult.ModuleResult(var _, MessagingResponse response))
                || !(((MessagingResponse.Taken) response.results().getFirst()).delivery() instanceof Delivery taken)) {
            return List.of();
        }
        return taken.messages().stream()
                .map(each -> io.althing.api.v1.ReceivedMessage.newBuilder()
                        .setHandle(taken.handle(each).toString())
                        .setMessage(TopicMessage.newBuilder()
                                .setBody(ByteString.copyFrom(
                                        each.message().message().body().array())))
                        .build())
                .map(wire -> new ReceivedMessage("orders", OrderEffects.GROUP, wire))
                .toList();
    }

    /// Tries to acquire the lock for a second, in a session that no client renews.
    private @Nullable HeldResource acquire() {
        if (session == 0) {
            session = random.nextLong(1, Long.MAX_VALUE);
            network.write(Command.GrantLease.ofSeconds(session, 6));
        }
        boolean isSemaphore = guard.resourceType() == ResourceType.SEMAPHORE;
        var acquire = new CoordinationRequest.Acquire(
                new OwnerId(session, "owner"),
                network.randomId(),
                List.of(guard),
                new CoordinationRequest.AcquireOptions(false, false, 0, 1, isSemaphore ? 1 : 0),
                Bytes.EMPTY);
        if (!(network.write(CoordinationModule.MACHINE.command(acquire))
                instanceof CommandResult.ModuleResult(var _, var response))) {
            return null;
        }
        if (!(response instanceof CoordinationResponse.Granted granted)) {
            session = response.isRefusal() ? 0 : session;
            return null;
        }
        HeldResource before = lock;
        HeldResource now = HeldResource.newBuilder()
                .setClaimant(Claimant.newBuilder().setSession(session).setOwner("owner"))
                .setResource(Resource.newBuilder()
                        .setName(OrderEffects.JOURNAL)
                        .setKind(isSemaphore ? ResourceKind.SEMAPHORE : ResourceKind.LOCK)
                        .setPermits(isSemaphore ? 1 : 0))
                .setToken(granted.tokens().getFirst())
                .build();
        lock = now;
        if (before != null && before.getToken() != now.getToken()) {
            client.misuse(before);
        }
        return now;
    }
}
