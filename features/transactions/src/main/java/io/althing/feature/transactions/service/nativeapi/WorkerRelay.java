package io.althing.feature.transactions.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.althing.api.v1.ParticipantAnswer;
import io.althing.api.v1.ParticipateRequest;
import io.althing.api.v1.ParticipateResponse;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.Names;
import io.althing.node.LeaderStreams;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Connects a worker's stream at a follower to the leader, which makes the calls. Thread-safe.
///
/// A worker must not be able to flood the connection between the members. So only the answers to
/// open calls are relayed, and further changes of the concurrency wait for the next heartbeat.
final class WorkerRelay {
    private final LeaderStreams.Sink leader;

    @GuardedBy("this")
    private final Set<Long> openCalls = new HashSet<>();

    @GuardedBy("this")
    private int concurrency;

    @GuardedBy("this")
    private boolean hasChangedSinceHeartbeat;

    /// @param executor runs `responses` and `onClose`, one task at a time
    WorkerRelay(
            LeaderStreams streams,
            Executor executor,
            ParticipateRequest first,
            Consumer<ParticipateResponse> responses,
            Runnable onClose) {
        Consumer<ParticipateResponse> record = this::recordCalls;
        this.concurrency = first.getConcurrency();
        this.leader = streams.open(
                TransactionsModule.NUMBER,
                receiver(executor, ParticipateResponse.parser(), record.andThen(responses), onClose));
        send(ParticipateRequest.newBuilder().setParticipant(first.getParticipant()));
    }

    /// Returns a sink that parses and handles its messages on the executor.
    static <M> LeaderStreams.Sink receiver(Executor executor, Parser<M> parser, Consumer<M> each, Runnable onClose) {
        return new LeaderStreams.Sink() {
            @Override
            public void send(byte[] message) {
                executor.execute(() -> {
                    try {
                        each.accept(parser.parseFrom(message));
                    } catch (InvalidProtocolBufferException _) {
                        onClose.run();
                    }
                });
            }

            @Override
            public void close() {
                executor.execute(onClose);
            }
        };
    }

    private synchronized void recordCalls(ParticipateResponse response) {
        response.getCallsList().forEach(call -> openCalls.add(call.getCall()));
    }

    synchronized void forward(ParticipateRequest request) {
        var relayed = ParticipateRequest.newBuilder();
        for (var answer : request.getAnswersList()) {
            if (openCalls.remove(answer.getCall())) {
                relayed.addAnswers(shortened(answer));
            }
        }
        boolean isDue = relayed.getAnswersCount() > 0;
        if (request.getConcurrency() != 0 && request.getConcurrency() != concurrency) {
            concurrency = request.getConcurrency();
            isDue |= !hasChangedSinceHeartbeat;
            hasChangedSinceHeartbeat = true;
        }
        if (isDue) {
            send(relayed);
        }
    }

    /// Keeps only what the leader uses. A result that is too long stays too long by one byte.
    private static ParticipantAnswer.Builder shortened(ParticipantAnswer answer) {
        int resultBytes = Math.min(answer.getResult().size(), BranchSpec.INPUT_BYTES_MAX + 1);
        return ParticipantAnswer.newBuilder()
                .setCall(answer.getCall())
                .setOutcomeValue(answer.getOutcomeValue())
                .setAnswer(Names.remark(answer.getAnswer()))
                .setResult(answer.getResult().substring(0, resultBytes));
    }

    synchronized void sendHeartbeat() {
        hasChangedSinceHeartbeat = false;
        send(ParticipateRequest.newBuilder());
    }

    private synchronized void send(ParticipateRequest.Builder request) {
        leader.send(request.setConcurrency(concurrency).build().toByteArray());
    }

    void close() {
        leader.close();
    }
}
