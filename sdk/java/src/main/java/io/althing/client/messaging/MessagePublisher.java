package io.althing.client.messaging;

import io.althing.api.v1.Settlement;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.SequentialExecutor;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The messages of a topic as a reactive stream: the cluster sends as many as the subscriber requests.
///
/// A message is acknowledged when `onNext` returns, and delivered again if `onNext` throws. So a subscriber
/// processes the message in `onNext` and does not hand it to another thread.
final class MessagePublisher implements Flow.Publisher<ReceivedMessage> {
    private static final long CLOSE_SECONDS = 30;

    private final Rpc rpc;
    private final Topics topics;
    private final String topic;
    private final ConsumerOptions options;

    MessagePublisher(Topics topics, String topic, ConsumerOptions options) {
        this.rpc = topics.rpc();
        this.topics = topics;
        this.topic = topic;
        this.options = options;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ReceivedMessage> subscriber) {
        new Subscription(subscriber).start();
    }

    private final class Subscription implements Flow.Subscription {
        private final Flow.Subscriber<? super ReceivedMessage> subscriber;
        private final SequentialExecutor executor = new SequentialExecutor(rpc.callbacks());
        private final MessageStream stream =
                new MessageStream(rpc, topic, options, all -> all.forEach(this::received), this::fail);
        private final AtomicBoolean isCancelled = new AtomicBoolean();
        private final CountDownLatch ended = new CountDownLatch(1);

        /// The thread that is in `onNext`, if any.
        private volatile @Nullable Thread processing;

        Subscription(Flow.Subscriber<? super ReceivedMessage> subscriber) {
            this.subscriber = subscriber;
        }

        void start() {
            executor.execute(() -> {
                subscriber.onSubscribe(this);
                if (!isCancelled.get()) {
                    topics.start(stream, new RunningConsumer(this::cancel, this::awaitEnd));
                }
            });
        }

        private void received(ReceivedMessage message) {
            long connection = stream.connection();
            if (isCancelled.get()) {
                giveBack(message, connection);
            } else {
                executor.execute(() -> process(message, connection));
            }
        }

        private void giveBack(ReceivedMessage message, long connection) {
            stream.giveBack(message, connection);
            stream.flush();
        }

        private void process(ReceivedMessage message, long connection) {
            if (isCancelled.get()) {
                giveBack(message, connection);
                return;
            }
            long startNanos = System.nanoTime();
            processing = Thread.currentThread();
            Settlement result = topics.handle(subscriber::onNext, message);
            processing = null;
            stream.settle(message, connection, result, startNanos);
            stream.flush();
        }

        private void fail(RuntimeException failure) {
            cancel();
            executor.execute(() -> subscriber.onError(failure));
        }

        @Override
        public void request(long count) {
            if (isCancelled.get()) {
                return;
            }
            if (count <= 0) {
                fail(new IllegalArgumentException("a subscriber requests a positive number, not " + count));
            } else {
                stream.request(Math.min(count, Integer.MAX_VALUE));
            }
        }

        @Override
        public void cancel() {
            if (isCancelled.compareAndSet(false, true)) {
                stream.withdrawCredit();
                // End on the executor, so that a message that is being processed is settled first.
                try {
                    executor.execute(this::end);
                } catch (RejectedExecutionException e) {
                    // The application has shut its executor down before it closes the client.
                    end();
                }
            }
        }

        private void end() {
            try {
                stream.drain();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            topics.end(stream);
            ended.countDown();
        }

        private void awaitEnd() {
            try {
                if (!Thread.currentThread().equals(processing) && !ended.await(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                    topics.end(stream);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
