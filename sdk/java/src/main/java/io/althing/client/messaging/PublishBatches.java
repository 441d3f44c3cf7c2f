package io.althing.client.messaging;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.mapping.StageFailures;
import io.althing.api.v1.TopicMessage;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.QuotaExceededException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Batches calls of [Topic#publish] into one request, because for small messages most of the cost
/// is per request.
///
/// A call is sent immediately if no request for its topic is in flight. Otherwise it waits until a
/// response arrives, the batch is full or a timer fires. Requests are sent in the order of the
/// calls.
final class PublishBatches {
    /// The maximum size of a batch. When several users write at once, each gets only a share of a
    /// Raft log entry, and one batch fits into that share. When only one user writes, two batches
    /// fit into one entry.
    private static final int BYTES_MAX = 60 << 10;

    /// The maximum number of messages that the cluster accepts in one request.
    private static final int MESSAGES_MAX = 1_000;

    interface Sender {
        /// Sends one request without blocking.
        ///
        /// @param repeated called before a retry whose previous attempt had an unknown outcome
        /// @return a future of the messages' offsets, which may be empty; it fails with an
        ///     `AlthingException`
        CompletableFuture<List<Long>> send(String topic, List<TopicMessage> messages, Runnable repeated);
    }

    private record Call(List<TopicMessage> messages, CompletableFuture<List<Long>> offsets) {}

    private static final class Batch {
        final List<Call> calls = new ArrayList<>();
        final List<TopicMessage> messages = new ArrayList<>();
        long bytes;
        volatile boolean isRepeated;
    }

    /// The batching state of one topic. It exists only while the topic has requests in flight.
    private static final class Lane {
        Batch open = new Batch();
        int underWay;
    }

    private final Sender sender;
    private final Executor timer;

    /// Guards the batching state of all topics. Requests are sent while this lock is held, which
    /// keeps them in order.
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private final Map<String, Lane> lanes = new HashMap<>();

    /// Creates the batcher.
    ///
    /// @param timer runs a task after the longest time that a call may wait for its batch
    PublishBatches(Sender sender, Executor timer) {
        this.sender = sender;
        this.timer = timer;
    }

    /// Publishes messages, possibly batched with those of other calls. Completes with their
    /// offsets, or with an empty list if the request had to be retried.
    CompletableFuture<List<Long>> publish(String topic, List<TopicMessage> messages) {
        Call call = new Call(messages, new CompletableFuture<>());
        // Send a call without messages in its own request, so that the cluster rejects it as invalid. Inside a
        // batch, it would succeed.
        add(topic, call, messages.isEmpty());
        return call.offsets();
    }

    private void add(String topic, Call call, boolean isAlone) {
        long bytes = call.messages().stream()
                .mapToLong(TopicMessage::getSerializedSize)
                .sum();
        change(topic, step -> {
            Lane lane = step.lane;
            if (isAlone
                    || lane.open.bytes + bytes > BYTES_MAX
                    || lane.open.messages.size() + call.messages().size() > MESSAGES_MAX) {
                step.send();
            }
            Batch batch = lane.open;
            batch.calls.add(call);
            batch.messages.addAll(call.messages());
            batch.bytes += bytes;
            if (isAlone || lane.underWay == 0 || batch.bytes >= BYTES_MAX) {
                step.send();
            } else if (batch.calls.size() == 1) {
                step.afterwards.add(() -> timer.execute(() -> expire(topic, batch)));
            }
        });
    }

    private void expire(String topic, Batch batch) {
        change(topic, step -> {
            if (step.lane.open.equals(batch)) {
                step.send();
            }
        });
    }

    /// Sends the waiting calls now, so that another kind of request for this topic cannot overtake
    /// them.
    void flush(String topic) {
        change(topic, Step::send);
    }

    private void change(String topic, Consumer<Step> change) {
        Step step;
        lock.lock();
        try {
            step = new Step(topic, lanes.computeIfAbsent(topic, name -> new Lane()));
            change.accept(step);
            if (step.lane.underWay == 0) {
                lanes.remove(topic);
            }
        } finally {
            lock.unlock();
        }
        step.afterwards.forEach(Runnable::run);
    }

    /// One change of a topic's batching state, made under the lock. Actions that may run callers'
    /// code are collected in `afterwards` and run after the lock is released.
    private final class Step {
        final String topic;
        final Lane lane;
        final List<Runnable> afterwards = new ArrayList<>();

        Step(String topic, Lane lane) {
            this.topic = topic;
            this.lane = lane;
        }

        void send() {
            Batch batch = lane.open;
            if (batch.calls.isEmpty()) {
                return;
            }
            lane.open = new Batch();
            CompletableFuture<List<Long>> response = sender.send(topic, batch.messages, () -> batch.isRepeated = true);
            lane.underWay++;
            afterwards.add(() -> StageFailures.logFailure(response.whenComplete((offsets, failure) -> {
                if (failure == null) {
                    succeeded(batch, offsets);
                } else {
                    failed(topic, batch, failure);
                }
                change(topic, step -> {
                    step.lane.underWay--;
                    step.send();
                });
            })));
        }
    }

    private static void succeeded(Batch batch, List<Long> offsets) {
        int from = 0;
        for (Call call : batch.calls) {
            int to = from + call.messages().size();
            call.offsets().complete(offsets.isEmpty() ? offsets : List.copyOf(offsets.subList(from, to)));
            from = to;
        }
    }

    private void failed(String topic, Batch batch, Throwable failure) {
        boolean mayBeOfOneCall = batch.calls.size() > 1
                && (failure instanceof InvalidRequestException
                        || failure instanceof RefusedException
                        || failure instanceof QuotaExceededException);
        for (Call call : batch.calls) {
            if (!mayBeOfOneCall) {
                call.offsets().completeExceptionally(failure);
            } else if (batch.isRepeated) {
                // Do not resend the call separately: the cluster could not recognise it as a duplicate.
                String text = "a request that also had the messages of other calls was refused, and an earlier"
                        + " attempt may have taken effect: " + failure.getMessage();
                call.offsets().completeExceptionally(new UnknownOutcomeException(text, failure));
            } else {
                add(topic, call, true);
            }
        }
    }
}
