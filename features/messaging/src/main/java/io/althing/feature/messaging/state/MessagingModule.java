package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.PREPARED;
import static io.althing.feature.messaging.state.entry.MessagingTables.SCHEDULED;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.MessagingOperation.OfSubscription;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledMessage;
import io.althing.feature.messaging.state.entry.PreparedEntry;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.WorkClass;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of topics, messages and consumer groups.
///
/// A waiting consumer is part of the state. The request that stores a message therefore also
/// assigns it to a consumer, and delivery needs no second log entry.
public final class MessagingModule extends TypedStateMachine<MessagingRequest> {
    public static final int NUMBER = 8;
    public static final MessagingModule MACHINE = new MessagingModule();

    private MessagingModule() {
        super(NUMBER, "messaging", MessagingRequest.class, MessagingTables.ALL);
    }

    @Override
    protected MessagingResponse execute(MessagingRequest request, Workspace keys) {
        Supplier<List<MessagingResponse.Result>> execute = () -> request.operations().stream()
                .map(new MessagingWriter(keys)::execute)
                .toList();
        if (keys.featureLevel() < FeatureLevel.SECOND) {
            var results = execute.get();
            return new MessagingResponse(keys.revision(), results, false);
        }
        if (request.identity() != null && !takesSpace(request)) {
            // The receipt must not keep consumers from emptying a full store.
            keys.useQuotaReserve();
        }
        return new NumberedRequests(keys).once(request, execute);
    }

    /// Schedules the immediate redelivery of the messages of a consumer whose lease has ended. The
    /// group keeps its filter for a while, because the consumer may reconnect to another member.
    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        MessagingTables.MEMBERS
                .attachedTo(keys, lease)
                .forEach(member -> new IdleGroups(keys).markUsed(member.group()));
        for (ConsumerKey key : consumersOf(lease, keys)) {
            var subscription = new MessagingReader(keys).subscription(key.topic(), key.group());
            if (subscription != null) {
                new GroupFilters(keys).markUsed(key.topic(), key.group(), subscription);
            }
        }
        // A member revokes the lease when the stream of its consumer ends. So an expiry means that the member failed.
        var loss = isExpiry ? StoredDelivery.Loss.MEMBER_FAILED : StoredDelivery.Loss.CONSUMER_CRASHED;
        List<ConsumerKey> held = DELIVERIES.attachedTo(keys, lease);
        for (ConsumerKey key : held) {
            var delivery = Objects.requireNonNull(DELIVERIES.get(keys, key));
            // Detach the row from the lease, so that it survives until the task has ended the delivery.
            DELIVERIES.put(keys, key, delivery.lost(loss, held.size() > 1));
            new DueTask.EndDelivery(key).runAt(0, keys);
        }
    }

    private static List<ConsumerKey> consumersOf(long lease, KeyspaceView keys) {
        return Stream.concat(DELIVERIES.attachedTo(keys, lease).stream(), WAITERS.attachedTo(keys, lease).stream())
                .toList();
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        var members = MessagingTables.MEMBERS.attachedTo(keys, lease);
        return Stream.concat(
                        consumersOf(lease, keys).stream().map(ConsumerKey::group),
                        members.stream().map(MessagingTables.MemberKey::group))
                .map(MessagingNames::permissionOfGroup)
                .distinct()
                .toList();
    }

    @Override
    protected List<RangePermission> permissionsOf(MessagingRequest request, KeyspaceView keys) {
        return request.operations().stream()
                .flatMap(operation -> permissionsOf(operation, keys).stream())
                .distinct()
                .toList();
    }

    /// Returns the permissions that an operation needs. Ending a transaction or cancelling a
    /// delayed message that does not exist needs none, because the operation is refused anyway.
    private static List<RangePermission> permissionsOf(MessagingOperation operation, KeyspaceView keys) {
        return switch (operation) {
            case OfSubscription subscription -> consuming(subscription.topic(), subscription.group());
            case MessagingOperation.DiscardDeadLetters discard ->
                consuming(ConsumerGroup.deadLetters(discard.group()), discard.group());
            case OffsetOperation byOffset -> permissionsOf(byOffset);
            case MessagingOperation.Publish publish ->
                publish.account() == 0 ? sending(publish.topic()) : ONLY_CONTROLLERS;
            case MessagingOperation.Prepare prepare -> sending(prepare.topic());
            case MessagingOperation.EndPrepared(var id, var _) ->
                PREPARED.get(keys, id) instanceof PreparedEntry entry ? sending(entry.topic()) : List.of();
            case MessagingOperation.CancelScheduled(var dueMillis, var number) ->
                SCHEDULED.get(keys, new ScheduledKey(dueMillis, number)) instanceof ScheduledMessage scheduled
                        ? sending(scheduled.topic())
                        : List.of();
            case MessagingOperation.SaveTopic(var topic, var _) ->
                writing(MessagingNames.permissionOfSettings(topic.name()));
            case MessagingOperation.DeleteTopic(var topic) -> writing(MessagingNames.permissionOfSettings(topic));
            case MessagingOperation.SaveGroup(var group, var _) ->
                writing(MessagingNames.permissionOfGroup(group.name()));
            case MessagingOperation.DeleteGroup(var group) -> writing(MessagingNames.permissionOfGroup(group));
            case MessagingOperation.UseGroup(var group) -> writing(MessagingNames.permissionOfGroup(group.name()));
            case MessagingOperation.TakeCheck _, MessagingOperation.RunDue _, MessagingOperation.RemoveIdleGroups _ ->
                ONLY_CONTROLLERS;
        };
    }

    private static List<RangePermission> permissionsOf(OffsetOperation operation) {
        Stream<String> topics = switch (operation) {
            case OffsetOperation.JoinGroup _, OffsetOperation.LeaveGroup _, OffsetOperation.AllowBroadcasting _ ->
                Stream.of();
            case OffsetOperation.CommitOffset commit -> Stream.of(commit.topic());
            case OffsetOperation.SendBack back -> Stream.of(back.topic());
            case OffsetOperation.LockQueues lock -> lock.queues().stream().map(MessagingTables.QueueKey::topic);
        };
        var reading = topics.distinct()
                .filter(topic -> !topic.equals(ConsumerGroup.retries(operation.group())))
                .map(topic ->
                        new RangePermission(Access.READ, KeyRange.single(MessagingNames.permissionOfTopic(topic))));
        return Stream.concat(writing(MessagingNames.permissionOfGroup(operation.group())).stream(), reading)
                .toList();
    }

    private static List<RangePermission> consuming(String topic, String group) {
        return List.of(
                new RangePermission(Access.READ, KeyRange.single(MessagingNames.permissionOfTopic(topic))),
                new RangePermission(Access.WRITE, KeyRange.single(MessagingNames.permissionOfGroup(group))));
    }

    private static List<RangePermission> sending(String topic) {
        return writing(MessagingNames.permissionOfTopic(topic));
    }

    private static List<RangePermission> writing(Bytes key) {
        return RangePermission.writing(List.of(key));
    }

    /// Returns the priority of a request. Requests that add messages are bulk writes, which have
    /// the lowest priority and are throttled under load. All other requests get the ordinary
    /// priority, so that consumers can go on, and a retention can be shortened, during a flood of
    /// messages.
    @Override
    protected WorkClass workClassOf(MessagingRequest request) {
        for (MessagingOperation each : request.operations()) {
            if (each instanceof MessagingOperation.Publish
                    || each instanceof MessagingOperation.Prepare
                    || each instanceof OffsetOperation.SendBack
                    || each instanceof MessagingOperation.ReplaySelected
                    || each instanceof MessagingOperation.ReplayDeadLetters) {
                return WorkClass.BULK;
            }
        }
        return WorkClass.ORDINARY;
    }

    /// Returns the request size that must always be accepted: the largest body, with its properties
    /// and names.
    @Override
    public int guaranteedRequestBytes() {
        return Message.LARGE_BODY_BYTES_MAX + (256 << 10);
    }

    @Override
    protected boolean takesSpace(MessagingRequest request) {
        if (request.operations().isEmpty()) {
            // The request only adds a receipt, and needs no permission for that.
            return request.identity() != null;
        }
        return request.operations().stream()
                .anyMatch(each -> each instanceof MessagingOperation.Publish
                        || each instanceof MessagingOperation.Prepare
                        || each instanceof OffsetOperation.SendBack
                        || each instanceof MessagingOperation.SaveTopic save && save.isNew()
                        || each instanceof MessagingOperation.UseGroup
                        || each instanceof MessagingOperation.SaveGroup);
    }

    /// Returns the audit record for the first administrative operation of a request, or null if it
    /// has none.
    @Override
    protected @Nullable AuditAction auditOf(MessagingRequest request) {
        for (MessagingOperation operation : request.operations()) {
            if (auditOf(operation) instanceof AuditAction action) {
                return action;
            }
        }
        return null;
    }

    private static @Nullable AuditAction auditOf(MessagingOperation operation) {
        return switch (operation) {
            case MessagingOperation.SaveTopic(var topic, var _) ->
                new AuditAction("topic.save", topic.name(), topic.type().name());
            case MessagingOperation.DeleteTopic(var topic) -> new AuditAction("topic.delete", topic, "");
            case MessagingOperation.SaveGroup(var group, var _) ->
                new AuditAction("consumer-group.save", group.name(), "");
            case MessagingOperation.DeleteGroup(var group) -> new AuditAction("consumer-group.delete", group, "");
            case MessagingOperation.SeekTime seek ->
                new AuditAction("consumer-group.seek", seek.group(), seek.topic() + " to " + seek.toMillis() + " ms");
            case MessagingOperation.ReplayDeadLetters replay ->
                new AuditAction("consumer-group.replay", replay.group(), replay.topic());
            case MessagingOperation.ReplaySelected(var topic, var group, var offsets) ->
                new AuditAction("consumer-group.replay", group, topic + ", offsets " + offsets);
            case MessagingOperation.DiscardDeadLetters(var group, var offsets, long before) ->
                new AuditAction(
                        "consumer-group.discard", group, "offsets " + (before > 0 ? "before " + before : offsets));
            default -> null;
        };
    }

    @Override
    protected void check(KeyspaceView keys) {
        new MessagingInvariants(keys).check();
    }
}
