package io.althing.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.CommitResponse;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishResponse;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.RefusedException;
import io.althing.client.messaging.NewMessage;
import io.althing.client.transaction.Saga;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A client with two members, which respond when the test tells them to.
class OrderedCallsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private record Request(int member, StreamObserver<?> call, Runnable respond) {}

    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private final List<Server> members = new ArrayList<>();
    private Althing althing;
    private volatile int leader;

    @BeforeEach
    void start() throws IOException {
        members.add(member(0));
        members.add(member(1));
        althing = Althing.connect(
                List.of(url(0), url(1)),
                AlthingOptions.defaults().timeout(LIMIT).attemptTimeout(LIMIT).lazily());
    }

    @AfterEach
    void stop() {
        althing.close();
        members.forEach(Server::shutdownNow);
    }

    private String url(int member) {
        return "http://127.0.0.1:" + members.get(member).getPort();
    }

    private Server member(int number) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new MessagingGrpc.MessagingImplBase() {
                    @Override
                    public void publish(PublishRequest request, StreamObserver<PublishResponse> call) {
                        hold(number, call, PublishResponse.getDefaultInstance());
                    }

                    @Override
                    public void commit(CommitRequest request, StreamObserver<CommitResponse> call) {
                        hold(number, call, CommitResponse.getDefaultInstance());
                    }
                })
                .addService(new KeyTransactionsGrpc.KeyTransactionsImplBase() {
                    @Override
                    public void read(ReadKeysRequest request, StreamObserver<ReadKeysResponse> call) {
                        call.onNext(ReadKeysResponse.getDefaultInstance());
                        call.onCompleted();
                    }
                })
                .intercept(new LeaderHint())
                .build()
                .start();
    }

    private final class LeaderHint implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return next.startCall(
                    new SimpleForwardingServerCall<Q, A>(call) {
                        @Override
                        public void close(Status status, Metadata trailers) {
                            trailers.put(MemberSelector.LEADER, url(leader));
                            super.close(status, trailers);
                        }
                    },
                    headers);
        }
    }

    private <A> void hold(int member, StreamObserver<A> call, A response) {
        requests.add(new Request(member, call, () -> {
            call.onNext(response);
            call.onCompleted();
        }));
    }

    private Answer<?> publish(String topic) {
        return althing.topic(topic).publish(NewMessage.of("paid"));
    }

    private Request next() throws InterruptedException {
        return requests.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void messagesMoveToTheLeaderOnlyWhenNoneCanBeOvertaken() throws InterruptedException {
        Answer<?> first = publish("a");
        Request atFollower = next();
        int follower = atFollower.member();
        leader = 1 - follower;
        List<Answer<?>> later = new ArrayList<>(List.of(publish("b")));
        List<Request> held = new ArrayList<>(List.of(next()));
        atFollower.respond().run();
        first.await();

        later.add(publish("a"));
        later.add(althing.topic("b").publishTo(0, List.of(NewMessage.of("sent"))));
        later.add(althing.changes().publish("b", NewMessage.of("billed")).commit());
        held.addAll(List.of(next(), next(), next()));
        assertThat(held).extracting(Request::member).containsOnly(follower);

        held.forEach(each -> each.respond().run());
        later.forEach(Answer::await);
        publish("a");
        assertThat(next().member()).isEqualTo(leader);
    }

    private static List<Answer<List<Long>>> publishMegabytes(Althing client, int count) {
        List<NewMessage> message = List.of(NewMessage.of(new byte[1_000_000]));
        return Stream.generate(() -> client.topic("large").publishTo(0, message))
                .limit(count)
                .toList();
    }

    @Test
    void largeMessagesWaitInTheClientAndKeepTheirOrder() throws InterruptedException {
        List<Answer<List<Long>>> sent = publishMegabytes(althing, 8);
        List<Request> inFlight = List.of(next(), next(), next(), next());

        // Each response lets the client send one more message, which must be the oldest that waits.
        List<Request> later = new ArrayList<>();
        for (Request each : inFlight) {
            each.respond().run();
            later.add(next());
        }
        for (int i = 0; i < later.size(); i++) {
            later.get(i).respond().run();
            sent.get(inFlight.size() + i).await();
        }
    }

    @Test
    void messagesThatAStalledClusterCannotTakeAreNotSent() {
        var options = AlthingOptions.defaults().timeout(Duration.ofMillis(500)).lazily();
        try (Althing impatient = Althing.connect(List.of(url(0)), options)) {
            List<Answer<List<Long>>> sent = publishMegabytes(impatient, 40);

            assertThat(sent)
                    .anySatisfy(each -> assertThatThrownBy(each::await)
                            .isInstanceOf(OverloadedException.class)
                            .hasMessageContaining("was not sent"));
        }
    }

    @Test
    void aMemberOfTheFirstVersionGetsNoPartThatItWouldIgnore() {
        assertThatThrownBy(() -> althing.changes()
                        .put("k", "v")
                        .requireUnchanged("other", 0)
                        .commit()
                        .await())
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("feature level 2");
        assertThatThrownBy(() -> althing.transact(step -> {
                    step.start(Saga.of("saga"));
                    return true;
                }))
                .hasMessageContaining("feature level 2");
        assertThat(requests).isEmpty();
    }

    @Test
    void messagesLeaveALeaderThatHasFailed() throws InterruptedException {
        Answer<?> first = publish("a");
        Request atFollower = next();
        leader = 1 - atFollower.member();
        atFollower.respond().run();
        first.await();

        publish("a");
        Request atLeader = next();
        assertThat(atLeader.member()).isEqualTo(leader);
        atLeader.call().onError(Status.UNAVAILABLE.asRuntimeException());
        assertThat(next().member()).isEqualTo(atFollower.member());
        publish("b");
        assertThat(next().member()).isEqualTo(atFollower.member());
    }
}
