package io.althing.client.messaging;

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

/// Joins calls of [Topic#publish] into one request, since most of the cost of a small message is that of its request.
///
/// A call is sent at once if no request for its topic is under way. Otherwise it waits for a response, for a full
/// batch or for the timer, whichever comes first. Requests are sent in the order of the calls.
final class PublishBatches {
    /// A request is no larger than a user's turn in the log while others write, too, and two fit into an entry
    /// otherwise.
    private static final int BYTES_MAX = 60 << 10;

    /// The cluster accepts no more in one request.
    private static final int MESSAGES_MAX = 1_000;

    interface Sender {
        /// Sends one request, and does not block.
        ///
        /// @param repeated called before an attempt that follows one with an unknown outcome
        /// @return the offsets, or none; fails with an `AlthingException`
        CompletableFuture<List<Long>> send(String topic, List<TopicMessage> messages, Runnable repeated);
    }

    private record Call(List<TopicMessage> messages, CompletableFuture<List<Long>> offsets) {}

    private static final class Batch {
        final List<Call> calls = new ArrayList<>();
        final List<TopicMessage> messages = new ArrayList<>();
        long bytes;
        volatile boolean isRepeated;
    }

    /// Exists while a topic has requests under way.
    private static final class Lane {
        Batch open = new Batch();
        int underWay;
    }

    private final Sender sender;
    private final Executor timer;

    /// Guards the lanes. Requests are sent with it, which keeps their order.
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<String, Lane> lanes = new HashMap<>();

    /// @param timer runs a task after the longest time that a call may wait
    PublishBatches(Sender sender, Executor timer) {
        this.sender = sender;
        this.timer = timer;
    }

    /// Completes with the offsets of these messages, or with none if the request had to be repeated.
    CompletableFuture<List<Long>> publish(String topic, List<TopicMessage> messages) {
        Call call = new Call(messages, new CompletableFuture<>());
        // The cluster refuses a call without messages only if it is alone.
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

    /// Sends the calls that wait, so that a request of another kind does not pass them.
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

    /// One change of a lane. What may run the code of callers follows without the lock.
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
            afterwards.add(() -> response.whenComplete((offsets, failure) -> {
                if (failure == null) {
                    succeeded(batch, offsets);
                } else {
                    failed(topic, batch, failure);
                }
                change(topic, step -> {
                    step.lane.underWay--;
                    step.send();
                });
            }));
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
                // The cluster would not recognise the call in another request.
                String text = "a request that also had the messages of other calls was refused, and an earlier"
                        + " attempt may have taken effect: " + failure.getMessage();
                call.offsets().completeExceptionally(new UnknownOutcomeException(text, failure));
            } else {
                add(topic, call, true);
            }
        }
    }
}
