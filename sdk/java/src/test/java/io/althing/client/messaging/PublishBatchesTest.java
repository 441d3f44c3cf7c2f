package io.althing.client.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.TopicMessage;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PublishBatchesTest {
    private record Request(String ids, Runnable repeated, CompletableFuture<List<Long>> response) {}

    private final List<Request> requests = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final PublishBatches batches = new PublishBatches(this::send, timers::add);

    private CompletableFuture<List<Long>> send(String topic, List<TopicMessage> messages, Runnable repeated) {
        String ids = messages.stream().map(TopicMessage::getId).collect(Collectors.joining());
        Request request = new Request(ids, repeated, new CompletableFuture<>());
        requests.add(request);
        return request.response();
    }

    private static TopicMessage message(String id, int bytes) {
        return NewMessage.of(new byte[bytes]).id(id).toWire();
    }

    private CompletableFuture<List<Long>> publish(String... ids) {
        return batches.publish("t", Stream.of(ids).map(id -> message(id, 1)).toList());
    }

    private List<String> sent() {
        return requests.stream().map(Request::ids).toList();
    }

    private void respond(int request, Long... offsets) {
        requests.get(request).response().complete(List.of(offsets));
    }

    private void refuse(int request) {
        requests.get(request).response().completeExceptionally(new InvalidRequestException("invalid", null));
    }

    /// Returns the results of the calls "b" and "cd", which are under way in the second request.
    private List<CompletableFuture<List<Long>>> joined() {
        publish("a");
        List<CompletableFuture<List<Long>>> calls = List.of(publish("b"), publish("c", "d"));
        assertThat(sent()).containsExactly("a");
        respond(0, 0L);
        assertThat(sent()).containsExactly("a", "bcd");
        return calls;
    }

    @Test
    void aCallWaitsOnlyWhileItsTopicHasARequestUnderWay() {
        publish("a");
        batches.publish("other", List.of(message("b", 1)));
        respond(0, 0L);
        publish("c");
        assertThat(sent()).containsExactly("a", "b", "c");
    }

    @Test
    void eachCallGetsItsOwnOffsets() {
        List<CompletableFuture<List<Long>>> calls = joined();
        respond(1, 7L, 8L, 9L);
        assertThat(calls.get(0)).isCompletedWithValue(List.of(7L));
        assertThat(calls.get(1)).isCompletedWithValue(List.of(8L, 9L));
    }

    @Test
    void aRepeatedRequestHasNoOffsetsForAnyCall() {
        List<CompletableFuture<List<Long>>> calls = joined();
        respond(1);
        calls.forEach(call -> assertThat(call).isCompletedWithValue(List.of()));
    }

    @Test
    void theTimerSendsOnlyItsOwnBatch() {
        joined();
        publish("e");
        timers.get(0).run();
        assertThat(sent()).containsExactly("a", "bcd");
        timers.get(1).run();
        assertThat(sent()).containsExactly("a", "bcd", "e");
    }

    @Test
    void fullBatchesAreSentInTheOrderOfTheCalls() {
        publish("a");
        batches.publish("t", List.of(message("b", 40_000)));
        batches.publish("t", List.of(message("c", 40_000)));
        batches.publish("t", List.of(message("d", 70_000)));
        publish("e");
        batches.publish("t", Collections.nCopies(1_000, message("", 0)));
        assertThat(sent()).containsExactly("a", "b", "c", "d", "e");
        batches.flush("t");
        assertThat(sent()).hasSize(6);
    }

    @Test
    void aCallWithoutMessagesIsNotHiddenAmongOthers() {
        publish("a");
        publish("b");
        publish();
        assertThat(sent()).containsExactly("a", "b", "");
    }

    @Test
    void onlyTheCallThatCausedARefusalFails() {
        List<CompletableFuture<List<Long>>> calls = joined();
        refuse(1);
        assertThat(sent()).containsExactly("a", "bcd", "b", "cd");
        refuse(2);
        respond(3, 1L, 2L);
        assertThatThrownBy(calls.get(0)::join).hasCauseInstanceOf(InvalidRequestException.class);
        assertThat(calls.get(1)).isCompletedWithValue(List.of(1L, 2L));
    }

    @Test
    void callsAreNotSentAgainIfAnEarlierAttemptMayHaveStoredThem() {
        List<CompletableFuture<List<Long>>> calls = joined();
        requests.get(1).repeated().run();
        refuse(1);
        assertThat(sent()).hasSize(2);
        calls.forEach(call -> assertThatThrownBy(call::join).hasCauseInstanceOf(UnknownOutcomeException.class));
    }

    @Test
    void aFailureOfTheClusterIsThatOfAllCalls() {
        List<CompletableFuture<List<Long>>> calls = joined();
        requests.get(1).response().completeExceptionally(new UnavailableException("no member", null));
        publish("e");
        assertThat(sent()).containsExactly("a", "bcd", "e");
        calls.forEach(call -> assertThatThrownBy(call::join).hasCauseInstanceOf(UnavailableException.class));
    }
}
