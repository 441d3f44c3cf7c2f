package io.althing.client.messaging;

import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.SequentialExecutor;
import java.util.concurrent.Flow;

/// The messages of a topic as a reactive stream: the cluster sends as many as the subscriber requests.
///
/// A message is acknowledged when `onNext` returns, and delivered again if `onNext` throws. So a subscriber
/// processes the message in `onNext` and does not hand it to another thread.
final class MessagePublisher implements Flow.Publisher<ReceivedMessage> {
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
        private final MessageStream stream = new MessageStream(rpc, topic, options, all -> all.forEach(this::received));
        private volatile boolean isCancelled;

        Subscription(Flow.Subscriber<? super ReceivedMessage> subscriber) {
            this.subscriber = subscriber;
        }

        void start() {
            executor.execute(() -> {
                subscriber.onSubscribe(this);
                if (!isCancelled) {
                    stream.start();
                }
            });
        }

        private void received(ReceivedMessage message) {
            long connection = stream.connection();
            executor.execute(() -> {
                if (isCancelled) {
                    stream.giveBack(message, connection);
                    stream.flush();
                } else {
                    process(message, connection);
                }
            });
        }

        private void process(ReceivedMessage message, long connection) {
            long startNanos = System.nanoTime();
            Throwable failure = null;
            try {
                subscriber.onNext(message);
            } catch (Throwable e) {
                failure = e;
                throw e;
            } finally {
                stream.settle(
                        message,
                        connection,
                        failure == null ? MessageStream.ACKNOWLEDGED : topics.rejection(failure),
                        startNanos);
                stream.flush();
            }
        }

        @Override
        public void request(long count) {
            if (count <= 0) {
                cancel();
                executor.execute(() -> subscriber.onError(
                        new IllegalArgumentException("a subscriber requests a positive number, not " + count)));
            } else {
                stream.request(Math.min(count, Integer.MAX_VALUE));
            }
        }

        @Override
        public void cancel() {
            isCancelled = true;
            // Close on the executor, so that a message that is being processed is acknowledged first.
            executor.execute(stream::close);
        }
    }
}
