package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// A connected consumer that reads by offset, and divides the queues with the other consumers of
/// its group.
///
/// @param address the address of its connection, as `host:port`
/// @param language the language of its client library, such as `JAVA`
/// @param version the version number that its client library reports
/// @param isBroadcasting whether it reads all queues instead of only its share
/// @param filters its filter for each topic
public record GroupMember(
        String address, String language, int version, boolean isBroadcasting, SortedMap<String, String> filters)
        implements Validated {
    @Limit(of = "consumers of a group that share its queues", per = Limit.Per.OWNER)
    public static final int MEMBERS_MAX = 1_000;

    @Limit(of = "connections of one consumer that shares queues", per = Limit.Per.OWNER)
    public static final int CONNECTIONS_MAX = 32;

    @Limit(
            of = "topics and filters of a consumer that shares queues",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.CHARACTERS)
    private static final int FILTERS_LENGTH_MAX = 32 << 10;

    public GroupMember {
        filters = Collections.unmodifiableSortedMap(new TreeMap<>(filters));
    }

    @Override
    public void validate() {
        MessagingNames.checkText("address of a consumer", address, Message.TEXT_LENGTH_MAX);
        MessagingNames.checkText("language of a consumer", language, Message.TEXT_LENGTH_MAX);
        long length = filters.entrySet().stream()
                .mapToLong(each -> each.getKey().length() + each.getValue().length() + 1)
                .sum();
        if (length > FILTERS_LENGTH_MAX) {
            throw new IllegalArgumentException("the topics and filters of a consumer can have " + FILTERS_LENGTH_MAX
                    + " characters, not " + length + ": use several groups");
        }
    }
}
