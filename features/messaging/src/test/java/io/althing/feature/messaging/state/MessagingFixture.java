package io.althing.feature.messaging.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.Refusal;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A store in memory with the module, and short methods.
final class MessagingFixture {
    static final String TOPIC = "orders";
    static final String GROUP = "mail";
    static final int EXPIRES_MILLIS = 30_000;

    final MessagingModule module = MessagingModule.MACHINE;
    final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module));
    long nowMillis = 1_000_000;

    /// Invariants are checked after every so many requests.
    int checkEvery = 1;

    private long index;

    /// With a topic.
    static MessagingFixture of(TopicType type) {
        var fixture = new MessagingFixture();
        fixture.done(new MessagingOperation.SaveTopic(Topic.of(TOPIC, type), true));
        return fixture;
    }

    void raiseFeatureLevel() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
    }

    /// Applies the due work in an entry of feature level 2.
    ///
    /// @param jumpMillis by how much more the date advances than the time that has passed
    void runDueAfter(long passedMillis, long jumpMillis) {
        nowMillis += passedMillis + jumpMillis;
        Command runDue = module.command(MessagingRequest.of(new MessagingOperation.RunDue()));
        store.apply(1, ++index, new EntryTime(nowMillis, 0, 0, passedMillis), List.of(runDue), ApplySupervisor.STRICT);
        store.publish();
    }

    CommandResult apply(Command command) {
        var result = store.apply(1, ++index, nowMillis, List.of(command)).getFirst();
        store.publish();
        if (index % checkEvery == 0) {
            module.checkInvariants(store.keys(MessagingModule.NUMBER));
        }
        return result;
    }

    ModuleResponse send(MessagingOperation... operations) {
        var command = module.command(MessagingRequest.of(operations));
        return ((CommandResult.ModuleResult) apply(command)).response();
    }

    List<Result> done(MessagingOperation... operations) {
        var response = send(operations);
        assertThat(response).isInstanceOf(MessagingResponse.class);
        return ((MessagingResponse) response).results();
    }

    Refusal.Reason refusal(MessagingOperation... operations) {
        return refused(operations).reason();
    }

    Refusal refused(MessagingOperation... operations) {
        long revision = store.revision();
        var response = send(operations);
        assertThat(response).isInstanceOf(Refusal.class);
        assertThat(store.revision()).isEqualTo(revision);
        return (Refusal) response;
    }

    MessagingReader reader() {
        return new MessagingReader(store.keys(MessagingModule.NUMBER));
    }

    static Message message(String text, String orderKey) {
        return new Message("", orderKey, "", List.of(), Collections.emptySortedMap(), Bytes.utf8(text), 0);
    }

    static Message tagged(String text, String tag) {
        return new Message("", "", tag, List.of(), Collections.emptySortedMap(), Bytes.utf8(text), 0);
    }

    void publish(Message... messages) {
        done(new MessagingOperation.Publish(TOPIC, List.of(messages), "", 0, 0));
    }

    void publish(String... texts) {
        for (String text : texts) {
            publish(message(text, ""));
        }
    }

    void group(boolean isOrdered, int maxAttempts) {
        done(new MessagingOperation.SaveGroup(new ConsumerGroup(GROUP, isOrdered, maxAttempts, 1_000, 60_000), true));
    }

    static Take take(int count, String filter, long lease, boolean isWaiting) {
        return new Take(TOPIC, GROUP, filter, count, 1 << 20, EXPIRES_MILLIS, isWaiting, lease, lease != 0);
    }

    @Nullable
    Delivery tryTake(int count) {
        return ((MessagingResponse.Taken) done(take(count, "", 0, false)).getFirst()).delivery();
    }

    Delivery take(int count) {
        return Objects.requireNonNull(tryTake(count));
    }

    /// Begins to wait, and returns the id of the delivery to come.
    long await(int count, long lease) {
        var taken = (MessagingResponse.Taken) done(take(count, "", lease, true)).getFirst();
        assertThat(taken.delivery()).isNull();
        return taken.waiting();
    }

    long lease() {
        long id = 77 + index;
        apply(Command.GrantLease.ofSeconds(id, 10));
        return id;
    }

    /// Asserts that a request cannot be proposed.
    static void assertInvalid(MessagingOperation... operations) {
        assertThatThrownBy(() -> MessagingModule.MACHINE.command(MessagingRequest.of(operations)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    List<PreparedMessage> dueChecks() {
        return reader().dueChecks(nowMillis, _ -> true, "", 10).messages();
    }

    static List<String> texts(@Nullable Delivery delivery) {
        return delivery == null
                ? List.of()
                : delivery.messages().stream()
                        .map(each -> each.message().message().body().toString())
                        .toList();
    }

    static List<Handle> handles(Delivery delivery) {
        return delivery.messages().stream().map(delivery::handle).toList();
    }

    List<Boolean> acknowledge(List<Handle> handles) {
        return ((MessagingResponse.Acknowledged) done(new MessagingOperation.Acknowledge(TOPIC, GROUP, handles))
                        .getFirst())
                .known();
    }

    /// Takes and acknowledges all messages that a group can get now.
    List<String> drain() {
        var all = new ArrayList<String>();
        for (var delivery = tryTake(10); delivery != null; delivery = tryTake(10)) {
            all.addAll(texts(delivery));
            acknowledge(handles(delivery));
        }
        return all;
    }

    /// Lets time pass, and does what is due.
    void pass(long millis) {
        nowMillis += millis;
        runDue();
    }

    void runDue() {
        for (int i = 0; reader().nextDueMillis() <= nowMillis; i++) {
            assertThat(i).isLessThan(10_000);
            done(new MessagingOperation.RunDue());
        }
    }
}
