package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.GROUPS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;

import io.althing.platform.state.Row;
import io.althing.store.module.KeyspaceView;
import java.util.stream.Stream;

/// Lists the names of topics and groups that start with a prefix, in sorted order. The streams are
/// lazy, and read only the rows that are consumed.
public final class MessagingDirectory {
    private MessagingDirectory() {}

    public static Stream<String> topics(KeyspaceView keys, String prefix) {
        return TOPICS.startingWith(prefix).scan(keys).map(Row::key);
    }

    public static Stream<String> groups(KeyspaceView keys, String prefix) {
        return GROUPS.startingWith(prefix).scan(keys).map(Row::key);
    }
}
