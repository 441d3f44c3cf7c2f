package io.althing.feature.messaging.service;

import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.messaging.MessagingFeature;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.WorkClass;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessagingAccessTest {
    private static final long LONG_MILLIS = Duration.ofMinutes(5).toMillis();

    private final SoloMember member = new SoloMember();
    private final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    private final MessagingAccess messaging = MessagingAccess.of(context);
    private final CompletableFuture<Void> abandoned = new CompletableFuture<>();

    @BeforeEach
    void createTopic() throws Exception {
        context.provide(MessagingFeature.GroupRetention.class, MessagingFeature.GroupRetention.DEFAULT);
        context.controllers().start("messaging", new MessagingFeature().controllers());
        send(new MessagingOperation.SaveTopic(Topic.of("orders", TopicType.ANY), true));
    }

    @AfterEach
    void close() {
        context.close();
        member.close();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    private Result send(MessagingOperation operation) throws Exception {
        return get(messaging.send(Caller.ANONYMOUS, operation)).getFirst();
    }

    private void publish(String text, long deliverAtMillis) throws Exception {
        var message = new Message("", "", "", List.of(), Collections.emptySortedMap(), Bytes.utf8(text), 0);
        var result = send(new MessagingOperation.Publish("orders", List.of(message), "", 0, deliverAtMillis));
        assertThat(result).isInstanceOf(Published.class);
    }

    private CompletableFuture<Delivery> take(long expiresMillis, long waitMillis) {
        var take = new Take("orders", "mail", "", 10, 1 << 20, expiresMillis, false, 0, false);
        return messaging.take(Caller.ANONYMOUS, take, waitMillis, abandoned);
    }

    private static String text(Delivery delivery) {
        return delivery.messages().getFirst().message().message().body().toString();
    }

    @Test
    void aRequestWaitsForAMessage() throws Exception {
        var taken = take(LONG_MILLIS, LONG_MILLIS);
        publish("a", 0);
        assertThat(text(get(taken))).isEqualTo("a");
        assertThat(get(take(LONG_MILLIS, 0))).isNull();
    }

    @Test
    void oneRequestReceivesMessagesThatArriveOneByOne() throws Exception {
        var lease = get(messaging.consumers().newLease().id());
        var take = new Take("orders", "mail", "", 4, 1 << 20, LONG_MILLIS, true, lease, true);
        var earlier = new LinkedBlockingQueue<Delivery>();
        publish("a", 0);
        var last = messaging.takeSeveral(Caller.ANONYMOUS, take, LONG_MILLIS, abandoned, () -> {}, earlier::add);
        awaitWaitingRequests(1);

        publish("b", 0);
        publish("c", 0);
        publish("d", 0);

        assertThat(text(get(last))).isEqualTo("d");
        assertThat(earlier).map(MessagingAccessTest::text).containsExactly("a", "b", "c");
    }

    @Test
    void anAbandonedRequestKeepsTheDeliveriesThatItsConsumerHasReceived() throws Exception {
        var lease = get(messaging.consumers().newLease().id());
        var take = new Take("orders", "mail", "", 4, 1 << 20, LONG_MILLIS, true, lease, true);
        var first = new CompletableFuture<Delivery>();
        var last = messaging.takeSeveral(Caller.ANONYMOUS, take, LONG_MILLIS, abandoned, () -> {}, first::complete);
        publish("a", 0);
        assertThat(text(get(first))).isEqualTo("a");

        abandoned.complete(null);

        assertThat(get(last)).isNull();
        publish("b", 0);
        assertThat(get(take(LONG_MILLIS, 0)).messages()).hasSize(1);
    }

    @Test
    void aRequestEndsAfterItsTime() throws Exception {
        assertThat(get(take(LONG_MILLIS, 50))).isNull();
        publish("a", 0);
        assertThat(text(get(take(LONG_MILLIS, LONG_MILLIS)))).isEqualTo("a");
    }

    @Test
    void aMessageComesAgainWithoutAcknowledgement() throws Exception {
        publish("a", 0);
        var first = get(take(50, 0));
        var second = get(take(LONG_MILLIS, LONG_MILLIS));
        assertThat(text(second)).isEqualTo("a");
        assertThat(second.messages().getFirst().attempt()).isEqualTo(2);
        assertThat(second.id()).isNotEqualTo(first.id());
    }

    @Test
    void aRequestEndsWithItsLease() throws Exception {
        var lease = get(messaging.consumers().newLease().id());
        var take = new Take("orders", "mail", "", 10, 1 << 20, LONG_MILLIS, false, lease, true);
        var taken = messaging.take(Caller.ANONYMOUS, take, LONG_MILLIS, abandoned);
        member.write(new Command.RevokeLease(lease), _ -> {});
        assertThat(get(taken)).isNull();
    }

    @Test
    void aRequestThatWaitsEndsWhenItsUserLosesThePermission() throws Exception {
        var all =
                new RangePermission(RangePermission.Access.READ_WRITE, new KeyRange(Bytes.utf8("a"), Bytes.utf8("z")));
        List.of(
                        new AuthChange.AddUser("root", ""),
                        new AuthChange.AddRole("root"),
                        new AuthChange.GrantRole("root", "root"),
                        new AuthChange.AddUser("ann", ""),
                        new AuthChange.AddRole("shop"),
                        new AuthChange.GrantPermission("shop", all),
                        new AuthChange.GrantRole("ann", "shop"),
                        new AuthChange.Enable(Bytes.utf8("key")))
                .forEach(change -> member.write(change, _ -> {}));
        var take = new Take("orders", "mail", "", 10, 1 << 20, LONG_MILLIS, false, 0, false);
        var taken = messaging.take(Caller.of("ann"), take, LONG_MILLIS, abandoned);
        awaitWaitingRequests(1);

        member.write(new AuthChange.RevokeRole("ann", "shop").onBehalfOf(ControllerContext.MEMBER), _ -> {});

        assertThatThrownBy(() -> get(taken)).hasMessageContaining("permission denied");
        awaitWaitingRequests(0);
    }

    private void awaitWaitingRequests(int count) throws Exception {
        var reached = new CompletableFuture<Void>();
        var waiters = WAITERS.all();
        var observer = new Observer<Integer>() {
            @Override
            public void next(Integer value) {
                if (value == count) {
                    reached.complete(null);
                }
            }

            @Override
            public void ended(RequestException error) {
                reached.completeExceptionally(error);
            }
        };
        context.access(MessagingModule.MACHINE)
                .observe(
                        ControllerContext.MEMBER,
                        ReadPermission.ROOT,
                        Consistency.LINEARIZABLE,
                        keys -> Observed.of(waiters.count(keys), waiters.range()),
                        observer);
        get(reached);
    }

    @Test
    void aMessageForLaterComesInTime() throws Exception {
        var taken = take(LONG_MILLIS, LONG_MILLIS);
        long dueMillis = System.currentTimeMillis() + 100;
        publish("later", dueMillis);
        assertThat(text(get(taken))).isEqualTo("later");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(dueMillis);
    }

    @Test
    void aClientThatDoesNotWaitAnyMoreLeavesTheMessageToOthers() throws Exception {
        var taken = take(LONG_MILLIS, LONG_MILLIS);
        abandoned.complete(null);
        assertThat(get(taken)).isNull();
        publish("a", 0);
        assertThat(text(get(take(LONG_MILLIS, LONG_MILLIS)))).isEqualTo("a");
    }

    @Test
    void aConsumerThatLeavesKeepsItsLeaseForATime() throws Exception {
        var left = messaging.consumers().newLease();
        long first = get(left.id());
        left.leave();
        var closed = messaging.consumers().newLease();
        long second = get(closed.id());
        closed.close();
        // Requests of a member are executed one after the other.
        publish("a", 0);
        assertThat(member.store().lease(first)).isNotNull();
        assertThat(member.store().lease(second)).isNull();
    }

    @Test
    void aRequestOutsideTheLimitsIsAnError() {
        assertThatThrownBy(() -> publish("a", Long.MAX_VALUE))
                .cause()
                .isInstanceOfSatisfying(
                        RequestException.class,
                        error -> assertThat(error.kind()).isEqualTo(ErrorKind.INVALID_ARGUMENT))
                .hasMessageContaining("at most a year");
    }

    @Test
    void anUnknownTopicIsAnErrorWithAReason() {
        assertThatThrownBy(() -> send(new MessagingOperation.DeleteTopic("other")))
                .cause()
                .isInstanceOfSatisfying(
                        RequestException.class,
                        error -> assertThat(error.reason()).isEqualTo("NO_SUCH_TOPIC"))
                .hasMessageContaining("ctl topic create other");
    }

    @Test
    void consumersDoNotWaitBehindProducers() {
        var message = new Message("", "", "", List.of(), Collections.emptySortedMap(), Bytes.utf8("b"), 0);
        var publish = new MessagingOperation.Publish("orders", List.of(message), "", 0, 0);
        var take = new Take("orders", "mail", "", 10, 1 << 20, LONG_MILLIS, false, 0, false);
        var machine = MessagingModule.MACHINE;
        assertThat(machine.workClass(machine.command(MessagingRequest.of(publish))))
                .isEqualTo(WorkClass.BULK);
        assertThat(machine.workClass(machine.command(MessagingRequest.of(take))))
                .isEqualTo(WorkClass.ORDINARY);
    }
}
