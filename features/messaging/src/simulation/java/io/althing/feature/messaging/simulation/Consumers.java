package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.MessagingResponse.Acknowledged;
import io.althing.feature.messaging.state.MessagingResponse.Extended;
import io.althing.feature.messaging.state.MessagingResponse.Taken;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.StoreView;
import io.althing.store.command.ModuleResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates consumers that receive messages, and then randomly acknowledge, reject, give up or
/// forget them.
final class Consumers {
    private static final long SECOND = 1_000_000_000L;
    private static final long EXPIRES_MILLIS = 3_000;
    private static final int LEASE_SECONDS = 8;
    private static final long LOOK_NANOS_MAX = SECOND / 4;

    private final SimScheduler scheduler;
    private final MessagingMembers members;
    private final Map<String, SentMessage> sent;

    /// If true, the consumers stop failing and acknowledge every message that they receive.
    boolean isCalm;

    boolean isStopped;

    /// @param sent the messages that were sent, by their body text
    Consumers(SimScheduler simScheduler, MessagingMembers members, Map<String, SentMessage> sent) {
        this.scheduler = simScheduler;
        this.members = members;
        this.sent = sent;
    }

    void start(int client, GroupHistory history) {
        new Run(client, history, scheduler.randomness().of("consumers", client)).pause();
    }

    /// One simulated consumer, which performs one step at a time.
    private final class Run {
        private final int client;
        private final GroupHistory history;
        private final String group;
        private final RandomGenerator random;
        private long lease;
        private long leaseEndNanos;

        /// Whether this object only processes one delivery for a consumer that goes on waiting.
        private boolean isHandler;

        Run(int client, GroupHistory history, RandomGenerator random) {
            this.client = client;
            this.history = history;
            this.group = history.group.name();
            this.random = random;
        }

        void pause() {
            scheduler.after(random.nextLong(SECOND / 5), () -> {
                if (!isStopped && !isHandler) {
                    next();
                }
            });
        }

        private boolean happens(int oneOf) {
            return !isCalm && random.nextInt(oneOf) == 0;
        }

        private void next() {
            boolean isWaiting = random.nextInt(3) > 0;
            if (isWaiting && lease == 0) {
                long id = random.nextLong(1, Long.MAX_VALUE);
                // Assume an early expiry, because the clocks of members can run fast.
                long endNanos = scheduler.nowNanos() + LEASE_SECONDS * SECOND * 4 / 5;
                members.grantLease(client, id, LEASE_SECONDS, isGranted -> {
                    lease = isGranted ? id : 0;
                    leaseEndNanos = endNanos;
                    pause();
                });
                return;
            }
            boolean endsWithLease = lease != 0 && random.nextBoolean();
            var take = new MessagingOperation.Take(
                    MessagingWorkload.TOPIC,
                    group,
                    history.filter,
                    random.nextInt(1, 5),
                    random.nextInt(1, 1_000),
                    EXPIRES_MILLIS,
                    isWaiting,
                    isWaiting || endsWithLease ? lease : 0,
                    endsWithLease);
            var request = isWaiting && random.nextInt(4) == 0
                    ? take.withIds(random.nextLong(1L << 40, 1L << 60), random.nextInt(1, 4))
                    : take;
            members.write(client, request, response -> taken(request, response));
        }

        private void taken(MessagingOperation.Take take, @Nullable ModuleResponse response) {
            if (!(response instanceof MessagingResponse(var revision, var results, var _))) {
                if (response == null) {
                    lost();
                }
                lease = 0;
                pause();
                return;
            }
            var taken = (Taken) results.getFirst();
            if (take.moreDeliveries() > 0 && taken.waiting() != 0) {
                awaitSeveral(take, 0, scheduler.nowNanos() + random.nextLong(SECOND));
            } else if (taken.delivery() != null) {
                receive(revision, taken.delivery(), take.endsWithLease());
            } else if (taken.waiting() != 0) {
                await(taken.waiting(), scheduler.nowNanos() + random.nextLong(2 * SECOND), take.endsWithLease());
            } else {
                pause();
            }
        }

        /// Records that a request may take messages unnoticed. It can keep waiting until its lease
        /// ends.
        private void lost() {
            history.lost(scheduler.nowNanos() + 2 * LEASE_SECONDS * SECOND);
        }

        private void await(long id, long untilNanos, boolean endsWithLease) {
            if (scheduler.nowNanos() >= untilNanos) {
                stop(new MessagingOperation.StopWaiting(MessagingWorkload.TOPIC, group, id));
                return;
            }
            var state = members.state();
            if (state != null) {
                var keys = state.keys(MessagingModule.NUMBER);
                var reader = new MessagingReader(keys);
                var delivery = reader.delivery(MessagingWorkload.TOPIC, group, id);
                if (delivery != null) {
                    receive(reader.deliveredAt(MessagingWorkload.TOPIC, group, id), delivery, endsWithLease);
                    return;
                }
            }
            if (happens(100)) {
                restart();
            } else {
                scheduler.after(random.nextLong(LOOK_NANOS_MAX), () -> await(id, untilNanos, endsWithLease));
            }
        }

        /// Processes the deliveries of one request concurrently, and then cancels the request.
        ///
        /// @param received the number of deliveries that this consumer has seen
        private void awaitSeveral(MessagingOperation.Take take, int received, long untilNanos) {
            if (scheduler.nowNanos() >= untilNanos) {
                stop(take.stop(received));
                return;
            }
            int seen = received;
            if (members.state() instanceof StoreView state) {
                var reader = new MessagingReader(state.keys(MessagingModule.NUMBER));
                for (long id : reader.deliveryIds(take.stop(received))) {
                    var handler = new Run(client, history, random);
                    handler.isHandler = true;
                    handler.leaseEndNanos = leaseEndNanos;
                    handler.receive(
                            reader.deliveredAt(MessagingWorkload.TOPIC, group, id),
                            Objects.requireNonNull(reader.delivery(MessagingWorkload.TOPIC, group, id)),
                            take.endsWithLease());
                    seen = (int) (id - take.id()) + 1;
                }
            }
            int next = seen;
            if (happens(100)) {
                restart();
            } else {
                scheduler.after(random.nextLong(LOOK_NANOS_MAX), () -> awaitSeveral(take, next, untilNanos));
            }
        }

        /// Cancels a waiting request. Messages that arrived since the last poll go to other
        /// consumers.
        private void stop(MessagingOperation.StopWaiting stop) {
            members.write(client, stop, response -> {
                if (response == null) {
                    lost();
                }
                pause();
            });
        }

        /// Simulates a crash and restart of the consumer, which loses its lease.
        private void restart() {
            lost();
            lease = 0;
            pause();
        }

        private void receive(long revision, Delivery delivery, boolean endsWithLease) {
            var receipts = new ArrayList<Receipt>();
            for (Delivery.Received received : delivery.messages()) {
                var stored = received.message();
                var message =
                        Objects.requireNonNull(sent.get(stored.message().body().toString()));
                MessagingWorkload.checkStored(message, stored);
                var receipt = new Receipt(
                        message,
                        revision,
                        received.attempt(),
                        members.nowMillis(),
                        scheduler.nowNanos(),
                        endsWithLease ? leaseEndNanos : Long.MAX_VALUE,
                        delivery.handle(received));
                history.received(receipt);
                receipts.add(receipt);
            }
            if (happens(12)) {
                restart();
                return;
            }
            long workNanos = happens(12) ? 5 * SECOND : SECOND / 10;
            scheduler.after(random.nextLong(workNanos), () -> finish(receipts));
        }

        /// Acknowledges all messages or only the first few. The rest are rejected, extended, given
        /// up or forgotten.
        private void finish(List<Receipt> receipts) {
            int good = happens(3) ? random.nextInt(receipts.size() + 1) : receipts.size();
            var rest = receipts.subList(good, receipts.size());
            acknowledge(receipts.subList(0, good), 2, () -> {
                if (rest.isEmpty()) {
                    pause();
                    return;
                }
                switch (random.nextInt(8)) {
                    case 0 -> giveUp(rest);
                    case 1 -> pause();
                    case 2, 3, 4 -> scheduler.after(random.nextLong(2 * SECOND), () -> extend(rest));
                    default -> reject(rest);
                }
            });
        }

        private static List<Handle> handles(List<Receipt> receipts) {
            return receipts.stream().map(receipt -> receipt.handle).toList();
        }

        private void acknowledge(List<Receipt> receipts, int attempts, Runnable then) {
            if (receipts.isEmpty()) {
                then.run();
                return;
            }
            var operation = new MessagingOperation.Acknowledge(MessagingWorkload.TOPIC, group, handles(receipts));
            members.write(client, operation, response -> {
                if (response instanceof MessagingResponse(var revision, var results, var _)) {
                    var known = ((Acknowledged) results.getFirst()).known();
                    for (int i = 0; i < receipts.size(); i++) {
                        if (known.get(i)) {
                            receipts.get(i).isAcknowledged = true;
                            receipts.get(i).endRevision = revision;
                        }
                    }
                    then.run();
                    return;
                }
                receipts.forEach(receipt -> receipt.isMaybeAcknowledged = true);
                if (attempts > 1) {
                    acknowledge(receipts, attempts - 1, then);
                } else {
                    then.run();
                }
            });
        }

        private void giveUp(List<Receipt> receipts) {
            receipts.forEach(receipt -> receipt.isGivenUp = true);
            var operation = new MessagingOperation.GiveUp(MessagingWorkload.TOPIC, group, handles(receipts), List.of());
            members.write(client, operation, response -> {
                if (response instanceof MessagingResponse(var revision, var results, var _)) {
                    var known = ((Acknowledged) results.getFirst()).known();
                    for (int i = 0; i < receipts.size(); i++) {
                        receipts.get(i).endRevision = known.get(i) ? revision : 0;
                    }
                }
                pause();
            });
        }

        private void reject(List<Receipt> receipts) {
            receipts.forEach(receipt -> receipt.isReturned = true);
            long delayMillis = random.nextInt(-1, 2) * random.nextLong(1, 1_000);
            long earliestMillis =
                    members.nowMillis() + Math.max(delayMillis, delayMillis < 0 ? history.group.firstDelayMillis() : 0);
            var operation =
                    new MessagingOperation.Reject(MessagingWorkload.TOPIC, group, handles(receipts), delayMillis);
            members.write(client, operation, response -> {
                if (response instanceof MessagingResponse(var _, var results, var _)) {
                    var known = ((Acknowledged) results.getFirst()).known();
                    for (int i = 0; i < receipts.size(); i++) {
                        receipts.get(i).retryMillis = known.get(i) ? earliestMillis : 0;
                    }
                }
                pause();
            });
        }

        /// Extends the delivery of the first message and acknowledges it later. The other messages
        /// are left to expire.
        private void extend(List<Receipt> receipts) {
            var receipt = receipts.getFirst();
            var operation =
                    new MessagingOperation.Extend(MessagingWorkload.TOPIC, group, receipt.handle, EXPIRES_MILLIS);
            members.write(client, operation, response -> {
                if (response instanceof MessagingResponse(var _, var results, var _)) {
                    receipt.handle = ((Extended) results.getFirst()).handle();
                    scheduler.after(
                            random.nextLong(EXPIRES_MILLIS * 900_000),
                            () -> acknowledge(List.of(receipt), 2, this::pause));
                } else {
                    pause();
                }
            });
        }
    }
}
