package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingOperation.OfSubscription;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of topics, messages and consumer groups.
///
/// A consumer that waits is part of the state. So the request that brings a message also gives it to a
/// consumer, and no second one has to go through the log before it is delivered.
public final class MessagingModule implements StateMachineModule {
    public static final int NUMBER = 8;

    /// Members send their own requests as root.
    private static final RangePermission ALL_KEYS = new RangePermission(Access.WRITE, new KeyRange(Bytes.EMPTY, null));

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "messaging";
    }

    @Override
    public MessagingResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        var request = MessagingCodec.decode(moduleRequest);
        var undo = keys.savepoint();
        var writer = new MessagingWriter(keys, keys.timeMillis(request.nowMillis()));
        var results = new ArrayList<Result>();
        for (MessagingOperation operation : request.operations()) {
            try {
                results.add(writer.execute(operation));
            } catch (RefusalException e) {
                undo.run();
                return e.response(results.size());
            }
        }
        return new MessagingResponse.Done(keys.revision(), results);
    }

    /// The messages of a consumer that is gone are delivered again: the leader does it at once. Its
    /// group keeps its filter for a while, as it may connect to another member.
    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        for (Bytes key : keys.leaseKeys(lease)) {
            String topic = MessagingKeys.first(key);
            String group = MessagingKeys.second(key);
            var subscription = new MessagingReader(keys).subscription(topic, group);
            if (subscription != null) {
                new GroupFilters(keys, keys.timeMillis(subscription.usedMillis)).markUsed(topic, group, subscription);
            }
            var pair = keys.get(key);
            if (pair != null && MessagingKeys.kind(key) == MessagingKeys.DELIVERY) {
                keys.put(key, pair.value());
                var task = new DueTask(DueTask.Kind.END_DELIVERY, topic, group, MessagingKeys.number(key));
                keys.put(MessagingKeys.timer(0, task), Bytes.EMPTY);
            }
        }
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return keys.leaseKeys(lease).stream()
                .map(key -> MessagingReader.permissionOfGroup(MessagingKeys.second(key)))
                .distinct()
                .toList();
    }

    @Override
    public List<RangePermission> permissions(Command.ModuleRequest moduleRequest, KeyspaceView keys) {
        return MessagingCodec.decode(moduleRequest).operations().stream()
                .flatMap(operation -> permissions(operation, keys))
                .distinct()
                .toList();
    }

    private static Stream<RangePermission> permissions(MessagingOperation operation, KeyspaceView keys) {
        return switch (operation) {
            case OfSubscription subscription ->
                Stream.of(
                        new RangePermission(
                                Access.READ, KeyRange.single(MessagingReader.permissionOfTopic(subscription.topic()))),
                        write(MessagingReader.permissionOfGroup(subscription.group())));
            case MessagingOperation.Publish publish ->
                Stream.of(write(MessagingReader.permissionOfTopic(publish.topic())));
            case MessagingOperation.Prepare prepare ->
                Stream.of(write(MessagingReader.permissionOfTopic(prepare.topic())));
            case MessagingOperation.EndPrepared(var id, var _) -> writeExisting(new PreparedReader(keys).topic(id));
            case MessagingOperation.CancelScheduled(var dueMillis, var number) -> {
                var pair = keys.get(MessagingKeys.scheduled(dueMillis, number));
                yield writeExisting(
                        pair == null ? null : RecordCodec.scheduled(pair).topic());
            }
            case MessagingOperation.SaveTopic(var topic, var _) ->
                Stream.of(write(MessagingReader.permissionOfSettings(topic.name())));
            case MessagingOperation.DeleteTopic(var topic) ->
                Stream.of(write(MessagingReader.permissionOfSettings(topic)));
            case MessagingOperation.SaveGroup(var group, var _) ->
                Stream.of(write(MessagingReader.permissionOfGroup(group.name())));
            case MessagingOperation.DeleteGroup(var group) ->
                Stream.of(write(MessagingReader.permissionOfGroup(group)));
            case MessagingOperation.TakeCheck _, MessagingOperation.RunDue _ -> Stream.of(ALL_KEYS);
        };
    }

    private static RangePermission write(Bytes key) {
        return new RangePermission(Access.WRITE, KeyRange.single(key));
    }

    /// What does not exist needs no permission: the request is refused.
    private static Stream<RangePermission> writeExisting(@Nullable String topic) {
        return topic == null ? Stream.empty() : Stream.of(write(MessagingReader.permissionOfTopic(topic)));
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        new MessagingInvariants(keys).check();
    }
}
