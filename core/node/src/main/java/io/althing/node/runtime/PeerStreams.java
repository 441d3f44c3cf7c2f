package io.althing.node.runtime;

import io.althing.node.LeaderStreams;
import io.althing.node.environment.PeerMessage.StreamFrame;
import io.althing.raft.membership.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Implements [LeaderStreams] on a network that can lose messages. The core thread makes all
/// changes, and calls the receivers.
final class PeerStreams implements LeaderStreams {
    private static final int SILENT_SECONDS_MAX = 10;

    private final Executor core;
    private final BiConsumer<MemberId, StreamFrame> network;
    private final AtomicLong lastId;
    private final Map<Integer, UnaryOperator<Sink>> acceptors = new HashMap<>();
    private final Map<Long, Stream> streams = new ConcurrentSkipListMap<>();

    /// The leader, if it is known and is another member.
    private @Nullable MemberId leader;

    private long lastSecond;

    /// @param incarnation a random number, so that the ids of streams differ between processes
    PeerStreams(Executor core, BiConsumer<MemberId, StreamFrame> network, long incarnation) {
        this.core = core;
        this.network = network;
        this.lastId = new AtomicLong(incarnation);
    }

    private static final class Stream {
        final MemberId peer;
        final int module;
        final Sink receiver;
        long sent;
        long received;
        int silentSeconds;

        Stream(MemberId peer, int module, Sink receiver) {
            this.peer = peer;
            this.module = module;
            this.receiver = receiver;
        }
    }

    @Override
    public Sink open(int module, Sink responses) {
        long id = lastId.incrementAndGet();
        core.execute(() -> {
            if (leader == null) {
                responses.close();
            } else {
                streams.put(id, new Stream(leader, module, responses));
            }
        });
        return sender(id);
    }

    @Override
    public void serve(int module, UnaryOperator<Sink> acceptor) {
        core.execute(() -> acceptors.put(module, acceptor));
    }

    private Sink sender(long id) {
        return new Sink() {
            @Override
            public void send(byte[] message) {
                core.execute(() -> {
                    if (streams.get(id) instanceof Stream stream) {
                        network.accept(stream.peer, new StreamFrame(id, stream.module, stream.sent++, message));
                    }
                });
            }

            @Override
            public void close() {
                core.execute(() -> end(id));
            }
        };
    }

    void received(MemberId from, StreamFrame frame) {
        var acceptor = acceptors.get(frame.module());
        if (frame.sequence() == 0 && acceptor != null) {
            streams.computeIfAbsent(
                    frame.stream(), id -> new Stream(from, StreamFrame.NO_MODULE, acceptor.apply(sender(id))));
        }
        Stream stream = streams.get(frame.stream());
        if (stream == null) {
            if (frame.sequence() != StreamFrame.CLOSE) {
                network.accept(from, StreamFrame.closing(frame.stream()));
            }
        } else if (frame.sequence() == stream.received++) {
            stream.silentSeconds = 0;
            stream.receiver.send(frame.payload());
        } else {
            end(frame.stream());
        }
    }

    /// @param other the leader; null if it is unknown, or if it is this member
    void leaderIs(@Nullable MemberId other) {
        if (!Objects.equals(leader, other)) {
            leader = other;
            endAll(_ -> true);
        }
    }

    /// Closes the streams with a member. Any thread may call this method.
    void disconnected(MemberId peer) {
        if (!streams.isEmpty()) {
            core.execute(() -> endAll(stream -> stream.peer.equals(peer)));
        }
    }

    void tick(long nowNanos) {
        long second = TimeUnit.NANOSECONDS.toSeconds(nowNanos);
        if (second != lastSecond) {
            lastSecond = second;
            streams.values().forEach(stream -> stream.silentSeconds++);
            endAll(stream -> stream.silentSeconds > SILENT_SECONDS_MAX);
        }
    }

    private void endAll(Predicate<Stream> condition) {
        streams.forEach((id, stream) -> {
            if (condition.test(stream)) {
                end(id);
            }
        });
    }

    private void end(long id) {
        if (streams.remove(id) instanceof Stream stream) {
            network.accept(stream.peer, StreamFrame.closing(id));
            stream.receiver.close();
        }
    }
}
