package io.althing.feature.transactions.service.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ParticipantAnswer;
import io.althing.api.v1.ParticipantCall;
import io.althing.api.v1.ParticipateRequest;
import io.althing.api.v1.ParticipateResponse;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.node.LeaderStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class WorkerRelayTest {
    private final List<ParticipateRequest> relayed = new ArrayList<>();
    private LeaderStreams.Sink responses;

    private final LeaderStreams streams = new LeaderStreams() {
        @Override
        public Sink open(int module, Sink sink) {
            responses = sink;
            return WorkerRelay.receiver(Runnable::run, ParticipateRequest.parser(), relayed::add, () -> {});
        }

        @Override
        public void serve(int module, UnaryOperator<Sink> acceptor) {}
    };

    @Test
    void aWorkerCannotFloodTheLeader() {
        var relay = new WorkerRelay(streams, Runnable::run, ParticipateRequest.getDefaultInstance(), _ -> {}, () -> {});
        responses.send(ParticipateResponse.newBuilder()
                .addCalls(ParticipantCall.newBuilder().setCall(5))
                .build()
                .toByteArray());
        for (int i = 1; i <= 100; i++) {
            relay.forward(ParticipateRequest.newBuilder()
                    .setConcurrency(i)
                    .addAnswers(ParticipantAnswer.newBuilder().setCall(i % 10))
                    .build());
        }
        relay.sendHeartbeat();

        assertThat(relayed).map(ParticipateRequest::getConcurrency).containsExactly(0, 1, 5, 100);
        assertThat(relayed)
                .flatMap(ParticipateRequest::getAnswersList)
                .map(ParticipantAnswer::getCall)
                .containsExactly(5L);
    }

    @Test
    void aHugeAnswerDoesNotFillTheConnectionBetweenMembers() {
        var relay = new WorkerRelay(streams, Runnable::run, ParticipateRequest.getDefaultInstance(), _ -> {}, () -> {});
        responses.send(ParticipateResponse.newBuilder()
                .addCalls(ParticipantCall.newBuilder().setCall(5))
                .build()
                .toByteArray());
        var huge = ParticipantAnswer.newBuilder()
                .setCall(5)
                .setOutcome(ParticipantAnswer.Outcome.SUCCEEDED)
                .setAnswer("x".repeat(500_000))
                .setResult(ByteString.copyFrom(new byte[500_000]));
        relay.forward(ParticipateRequest.newBuilder().addAnswers(huge).build());

        ParticipantAnswer answer = relayed.getLast().getAnswers(0);
        assertThat(answer.getSerializedSize()).isLessThan(70_000);
        assertThat(answer.getOutcome()).isEqualTo(huge.getOutcome());
        assertThat(answer.getResult().size())
                .as("the leader still refuses it")
                .isGreaterThan(BranchSpec.INPUT_BYTES_MAX);
    }
}
