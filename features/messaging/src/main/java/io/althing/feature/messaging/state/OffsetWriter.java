package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.MEMBERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.QUEUE_LOCKS;
import static io.althing.feature.messaging.state.entry.MessagingTables.SEEKS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;

import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.OffsetOperation.CommitOffset;
import io.althing.feature.messaging.state.OffsetOperation.JoinGroup;
import io.althing.feature.messaging.state.OffsetOperation.LeaveGroup;
import io.althing.feature.messaging.state.OffsetOperation.LockQueues;
import io.althing.feature.messaging.state.OffsetOperation.SendBack;
import io.althing.feature.messaging.state.entry.Delays;
import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.MessagingTables.MemberKey;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueOfGroup;
import io.althing.feature.messaging.state.entry.MessagingTables.Seek;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Refusal;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/// Executes each [OffsetOperation].
final class OffsetWriter {
    /// How long a queue lock lasts. This is twice as long as RocketMQ's clients rely on a lock.
    private static final Duration LOCK_TTL = Duration.ofMinutes(1);

    private final Workspace keys;
    private final MessagingWriter writer;
    private final MessagingReader reader;

    OffsetWriter(Workspace keys, MessagingWriter writer) {
        this.keys = keys;
        this.writer = writer;
        this.reader = new MessagingReader(keys);
    }

    Result execute(OffsetOperation operation) {
        switch (operation) {
            case JoinGroup join -> join(join);
            case LeaveGroup(var group, var client, var lease) -> {
                MEMBERS.delete(keys, new MemberKey(group, client, lease));
                new IdleGroups(keys).markUsed(group);
            }
            case OffsetOperation.AllowBroadcasting(var group, var isAllowed) -> allowBroadcasting(group, isAllowed);
            case CommitOffset commit -> commit(commit);
            case LockQueues lock -> {
                return new MessagingResponse.Locked(lock(lock));
            }
            case SendBack back -> {
                return sendBack(back);
            }
        }
        return new MessagingResponse.Completed();
    }

    private void createGroup(String name) {
        if (!MessagingTables.GROUPS.contains(keys, name)) {
            keys.useQuotaReserve();
        }
        new IdleGroups(keys).createOrUse(ConsumerGroup.classic(name));
    }

    private void allowBroadcasting(String group, boolean isAllowed) {
        createGroup(group);
        if (isAllowed) {
            MessagingTables.BROADCAST_BANS.delete(keys, group);
        } else {
            MessagingTables.BROADCAST_BANS.put(keys, group, Empty.VALUE);
        }
    }

    private void join(JoinGroup join) {
        if (!keys.hasLease(join.lease())) {
            throw MessagingRefusal.NO_SUCH_LEASE.because("the lease of the consumer has ended: reconnect the consumer");
        }
        var key = new MemberKey(join.group(), join.client(), join.lease());
        long connections = MEMBERS.where(join.group(), join.client()).count(keys);
        if (connections >= GroupMember.CONNECTIONS_MAX && !MEMBERS.contains(keys, key)) {
            throw Refusal.Kind.RESOURCE_EXHAUSTED.because("the consumer " + join.client() + " has "
                    + GroupMember.CONNECTIONS_MAX + " connections: give each consumer its own instanceName");
        }
        if (connections == 0 && new OffsetReader(reader).memberIds(join.group()).size() >= GroupMember.MEMBERS_MAX) {
            throw Refusal.Kind.RESOURCE_EXHAUSTED.because("the group " + join.group() + " has "
                    + GroupMember.MEMBERS_MAX + " consumers: stop some, as each queue is read by only one");
        }
        createGroup(join.group());
        MEMBERS.put(keys, key, join.member(), join.lease());
    }

    private void commit(CommitOffset commit) {
        reader.requireQueue(commit.topic(), commit.queue());
        var topic = reader.requireTopic(commit.topic());
        createGroup(commit.group());
        var subscription = reader.subscription(topic.name(), commit.group());
        if (subscription == null) {
            TopicWriter.requireSpaceForSubscription(keys, topic);
            subscription = new StoredSubscription(
                    "", writer.number(), Collections.nCopies(topic.queues(), StoredSubscription.NO_OFFSET), 0);
        }
        var group = Objects.requireNonNull(reader.group(commit.group()));
        new Dispatcher(keys, topic, group, subscription).seek(commit.queue(), commit.offset());
    }

    /// Locks or releases queues, and returns the queues that were locked. The locks of one request
    /// share a lease that is never renewed: a client extends its locks by locking again.
    private List<QueueKey> lock(LockQueues request) {
        var granted = new ArrayList<QueueKey>();
        var earlierLeases = new TreeSet<Long>();
        long lease = 0;
        for (QueueKey queue : request.queues()) {
            var key = new QueueOfGroup(request.group(), queue);
            var held = QUEUE_LOCKS.row(keys, key);
            if (held != null && !held.value().equals(request.client())) {
                continue;
            }
            if (held != null) {
                earlierLeases.add(held.lease());
            }
            if (request.isRelease()) {
                QUEUE_LOCKS.delete(keys, key);
            } else if (exists(request.group(), queue)) {
                lease = lease == 0 ? keys.grantLease(LOCK_TTL) : lease;
                QUEUE_LOCKS.put(keys, key, request.client(), lease);
                granted.add(queue);
            }
        }
        earlierLeases.stream().filter(each -> keys.leaseKeys(each).isEmpty()).forEach(keys::endLease);
        return granted;
    }

    private boolean exists(String group, QueueKey queue) {
        int queues = reader.topic(queue.topic()) instanceof Topic topic
                ? topic.queues()
                : queue.topic().equals(ConsumerGroup.retries(group)) ? 1 : 0;
        return queue.queue() >= 0 && queue.queue() < queues;
    }

    private Result sendBack(SendBack back) {
        // The consumer cannot get past the message until it is sent back.
        keys.useQuotaReserve();
        createGroup(back.group());
        var message = back.message().withRetries(back.retries()).asDeadLetter(back.topic());
        var retries = retries(back.group());
        var failures = new FailureWriter(keys, back.group());
        var report = FailureReport.at(back.reports(), 0);
        if (back.delayMillis() >= 0 && back.origin() instanceof Position origin) {
            failures.failed(back.topic(), origin, FailedMessage.State.SENT_BACK, report);
        }
        if (back.delayMillis() < 0) {
            failures.addDeadLetter(back.topic(), back.origin(), message, report);
        } else if (back.delayMillis() == 0 && keys.featureLevel() >= FeatureLevel.SECOND) {
            return new MessagingResponse.Published(writer.send(retries, 0, List.of(message)), 0, 0, false);
        } else {
            MessagingTables.SCHEDULED.put(
                    keys,
                    MessagingTables.ScheduledKey.after(
                            keys.time(), Math.min(back.delayMillis(), Delays.RETRY_MAX), writer.number()),
                    new MessagingTables.ScheduledMessage(retries.name(), message, null, 0));
        }
        return new MessagingResponse.Completed();
    }

    private Topic retries(String group) {
        String name = ConsumerGroup.retries(group);
        if (reader.topic(name) == null) {
            new TopicWriter(keys).save(Topic.of(name, TopicType.ANY), true);
        }
        return reader.requireTopic(name);
    }

    /// Replays a dead letter through the group's retry topic, if the group's consumers read by
    /// offset.
    ///
    /// @param isTaken whether the group has had consumers to which the cluster assigns messages
    /// @return whether the message was replayed in this way
    boolean replay(String group, StoredMessage deadLetter, boolean isTaken) {
        if (MEMBERS.where(group).isEmpty(keys) && (isTaken || !TOPICS.contains(keys, ConsumerGroup.retries(group)))) {
            return false;
        }
        writer.send(retries(group), null, List.of(deadLetter.message().withRetries(0)));
        new FailureWriter(keys, group).removeDeadLetter(deadLetter.position().offset(), FailedMessage.State.SENT_BACK);
        return true;
    }

    /// Records an operator's offset reset for the connected members of a group, which keep their
    /// offsets in memory and must be told.
    ///
    /// @param offsets the new offsets of `firstQueue` and of the queues that follow it
    void announceSeek(String group, String topic, int firstQueue, List<Long> offsets) {
        var member = MEMBERS.where(group).first(keys);
        for (int i = 0; member != null && i < offsets.size(); i++) {
            var key = new QueueOfGroup(group, new QueueKey(topic, firstQueue + i));
            SEEKS.put(keys, key, new Seek(offsets.get(i)), member.lease());
        }
    }
}
