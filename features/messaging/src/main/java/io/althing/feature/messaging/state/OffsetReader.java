package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.MEMBERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.SEEKS;

import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the state of consumers that read by offset: group members, committed offsets and offset
/// resets. See [OffsetOperation].
public final class OffsetReader {
    /// Records that an operator has reset a group's offset in a queue.
    public record Moved(QueueKey queue, long offset, long revision) {}

    private final KeyspaceView keys;
    private final MessagingReader reader;

    public OffsetReader(MessagingReader reader) {
        this.keys = reader.keys;
        this.reader = reader;
    }

    /// Returns the committed offset of a group in a queue, or a negative number if there is none.
    public long committed(String group, String topic, int queue) {
        var subscription = reader.subscription(topic, group);
        return subscription == null || queue < 0 || queue >= subscription.next().size()
                ? StoredSubscription.NO_OFFSET
                : subscription.next().get(queue);
    }

    public boolean allowsBroadcasting(String group) {
        return !MessagingTables.BROADCAST_BANS.contains(keys, group);
    }

    /// Returns the ids of the members of a group, in order.
    public List<String> memberIds(String group) {
        return MEMBERS.where(group).keys(keys, GroupMember.MEMBERS_MAX * GroupMember.CONNECTIONS_MAX).stream()
                .map(MessagingTables.MemberKey::client)
                .distinct()
                .toList();
    }

    /// Returns the members of a group by their ids.
    public SortedMap<String, GroupMember> members(String group) {
        var members = new TreeMap<String, GroupMember>();
        MEMBERS.where(group).scan(keys).forEach(row -> members.put(row.key().client(), row.value()));
        return members;
    }

    /// Returns whether a client has joined a group with this description and this lease.
    public boolean isMember(String group, String client, GroupMember member, long lease) {
        return member.equals(MEMBERS.get(keys, new MessagingTables.MemberKey(group, client, lease)));
    }

    /// Returns the latest offset reset in each queue. A reset is kept only while the member whose
    /// lease it is attached to stays connected.
    public List<Moved> moves(String group) {
        return SEEKS.where(group)
                .scan(keys)
                .map(row -> new Moved(row.key().queue(), row.value().offset(), row.modRevision()))
                .toList();
    }

    /// Returns when a message was stored, in milliseconds since 1970, or 0 if the queue does not
    /// have the message.
    public long storedMillis(String topic, int queue, long offset) {
        var batch = MessagingReader.batchesFrom(topic, queue, offset).first(keys);
        return batch == null || !batch.key().has(offset) ? 0 : batch.key().millis();
    }

    /// Returns the keys that change with [#members] and [#moves].
    public static List<KeyRange> changesOfGroup(String group) {
        return List.of(MEMBERS.where(group).range(), SEEKS.where(group).range());
    }
}
