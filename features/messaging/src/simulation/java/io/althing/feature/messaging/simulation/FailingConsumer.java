package io.althing.feature.messaging.simulation;

import static io.althing.feature.messaging.simulation.OperatedGroup.GROUP;
import static io.althing.feature.messaging.simulation.OperatedGroup.TOPIC;

import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.platform.state.Refusal;
import io.althing.store.command.Command;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A consumer of an [OperatedGroup], together with the member that serves its stream. It prefetches
/// messages, and commits a step for one after the other. It is started again after each failure.
final class FailingConsumer {
    private static final long EXPIRES_MILLIS = 2_000;
    private static final int WINDOW = 4;

    /// What the handler of a message often does instead of its work. The text of a message begins
    /// with this name.
    enum Handler {
        WORKS,
        THROWS,
        HANGS,
        CRASHES;

        static Handler draw(RandomGenerator random) {
            return random.nextBoolean() ? WORKS : values()[random.nextInt(1, values().length)];
        }

        static Handler of(String text) {
            return valueOf(text.substring(0, text.indexOf(' ')));
        }
    }

    private record Received(String text, Handle handle) {}

    private final OperatedGroup run;
    private final boolean remembersGroup;
    private final Deque<Received> prefetched = new ArrayDeque<>();
    private long groupRevision;
    private long lease;
    private @Nullable Take request;
    private int deliveries;
    private long hangsUntilMillis;

    /// @param remembersGroup false for a consumer with an SDK that does not send the revision of
    ///     its group
    FailingConsumer(OperatedGroup run, boolean remembersGroup) {
        this.run = run;
        this.remembersGroup = remembersGroup;
    }

    void act() {
        if (lease == 0) {
            lease = run.random.nextLong(1, Long.MAX_VALUE);
            run.apply(Command.GrantLease.ofSeconds(lease, 10));
        }
        receive();
        if (run.happens(150)) {
            loseMember();
        } else if (run.nowMillis >= hangsUntilMillis) {
            if (request == null && prefetched.size() < WINDOW) {
                request();
            }
            // A step takes a moment, during which the operator can act.
            if (!prefetched.isEmpty() && !run.happens(4)) {
                handle(prefetched.removeFirst());
            }
        }
    }

    private void request() {
        var take = new Take(TOPIC, GROUP, "", WINDOW - prefetched.size(), 1 << 20, EXPIRES_MILLIS, true, lease, true)
                .withIds(run.random.nextLong(1L << 40, 1L << 60), 3)
                .asNative(groupRevision);
        var response = run.write(take);
        if (response instanceof MessagingResponse) {
            request = take;
            deliveries = 0;
            groupRevision = remembersGroup ? run.reader().groupRevision(GROUP) : 0;
            receive();
        } else if (response instanceof Refusal refusal && refusal.reason() == MessagingRefusal.GROUP_DELETED) {
            // The program ends, and its supervisor starts it again.
            run.ledger.count("consumers refused after a deletion");
            groupRevision = 0;
        }
    }

    private void receive() {
        if (request instanceof Take take) {
            for (long id : run.reader().deliveryIds(take.stop(deliveries))) {
                Delivery delivery = Objects.requireNonNull(run.reader().delivery(TOPIC, GROUP, id));
                delivery.messages()
                        .forEach(each ->
                                prefetched.add(new Received(StepLedger.text(each.message()), delivery.handle(each))));
                deliveries = (int) (id - take.id()) + 1;
            }
            request = run.reader().isWaiting(TOPIC, GROUP, take.id()) ? take : null;
        }
    }

    private void handle(Received message) {
        List<Handle> handles = List.of(message.handle());
        // The cluster cannot know of a handler whose delivery has ended, so it could not blame the right message.
        boolean mayFail = run.ledger.isOpen(message.handle()) && !run.isCalm && !run.happens(3);
        switch (mayFail ? Handler.of(message.text()) : Handler.WORKS) {
            case WORKS -> {
                if (run.happens(10)) {
                    run.write(new MessagingOperation.GiveBack(TOPIC, GROUP, handles, run.random.nextInt(2) * 200L));
                } else if (!run.write(new MessagingOperation.AcknowledgeAll(TOPIC, GROUP, handles))
                        .isRefusal()) {
                    run.ledger.committed(message.text());
                }
            }
            case THROWS -> run.write(new MessagingOperation.Reject(TOPIC, GROUP, handles, -1));
            case HANGS -> {
                run.ledger.count("handlers that hung");
                hangsUntilMillis = message.handle().expiresMillis();
                // Like the SDKs, the consumer asks for no messages while its handler is stuck.
                stopWaiting();
            }
            case CRASHES -> {
                run.ledger.crashed(lease);
                end(new Command.RevokeLease(lease));
            }
        }
    }

    private void stopWaiting() {
        if (request instanceof Take take) {
            run.write(take.stop(deliveries));
            request = null;
        }
    }

    private void loseMember() {
        run.ledger.count("members lost");
        if (run.random.nextBoolean()) {
            run.write(new MessagingOperation.Disconnect(TOPIC, GROUP, lease));
            end(new Command.RevokeLease(lease));
        } else {
            end(new Command.ExpireLeases(1, List.of(lease)));
        }
    }

    private void end(Command endOfLease) {
        run.apply(endOfLease);
        lease = 0;
        request = null;
        hangsUntilMillis = 0;
        prefetched.clear();
    }
}
