package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.OffsetOperation;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sends messages with a new producer, and abandons new consumer groups with deliveries, retries
/// and dead letters. One group is used in every visit.
final class MessagingVisitor implements Visitor {
    private static final String TOPIC = "orders";

    @Override
    public void visit(Visit visit) {

        String group = visit.name("cache");
        String classic = visit.name("classic");
        var message = new Message("", "", "", List.of(), new TreeMap<>(), Bytes.utf8(group), 0);
        var messages = List.of(message, message, message);
        long lease = visit.lease();
        write(visit, new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ANY), false));
        write(visit, new MessagingOperation.Publish(TOPIC, messages, visit.name("producer"), 1, 0));
        write(
                visit,
                new MessagingOperation.Publish(
                        TOPIC, List.of(message), visit.name("producer"), 2, visit.nowMillis() + 60_000));
        write(visit, new MessagingOperation.Prepare(visit.name("undecided"), TOPIC, message, 60_000));
        List<Handle> handles = take(visit, group, 3, lease);
        if (handles.size() == 3) {
            write(visit, new MessagingOperation.GiveUp(TOPIC, group, handles.subList(0, 1), List.of()));
            write(visit, new MessagingOperation.Reject(TOPIC, group, handles.subList(1, 2), 1_000));
        }
        write(visit, new MessagingOperation.Acknowledge(TOPIC, "billing", take(visit, "billing", 100, lease)));
        write(
                visit,
                new OffsetOperation.JoinGroup(
                        classic, "client", new GroupMember("192.0.2.1:1", "JAVA", 401, false, new TreeMap<>()), lease));
        write(visit, new OffsetOperation.CommitOffset(classic, TOPIC, 0, 0));
        write(visit, new OffsetOperation.SendBack(classic, TOPIC, message, 1, 10_000, List.of(), null));
    }

    private static List<Handle> take(Visit visit, String group, int count, long lease) {
        var take = new MessagingOperation.Take(TOPIC, group, "", count, 1 << 20, 60_000, false, lease, true);
        return write(visit, take) instanceof MessagingResponse response
                        && response.results().getFirst() instanceof MessagingResponse.Taken taken
                        && taken.delivery() instanceof Delivery delivery
                ? delivery.messages().stream().map(delivery::handle).toList()
                : List.of();
    }

    private static @Nullable ModuleResponse write(Visit visit, MessagingOperation operation) {
        return visit.write(MessagingModule.MACHINE, MessagingRequest.of(operation));
    }
}
